#include "reports/html/details/trails_json.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>
#include <vector>

#include "base/sort.h"
#include "reports/html/diagram_json.h"
#include "reports/json_text.h"

namespace faultline::reports {
namespace {

// The records of one batch differ only in their values and offsets, so they share a row.
struct TrailRow {
  std::span<const RecordTrail> trails;
  bool is_blamed = false;  // Whether the finding is about one of them.
  Duration distance = Duration::max();
};

// A row is kept or left out as a whole, so it must stay small.
constexpr std::size_t trails_per_row = 500;

bool is_next_in_batch(const RecordTrail& before, const RecordTrail& trail) {
  const auto follows = [](RecordStep one, const RecordStep& next) {
    if (one.offset == INT64_MAX) return false;
    if (one.offset != checkers::no_offset) ++one.offset;
    return one == next;
  };
  return before.partition == trail.partition &&
         std::ranges::equal(before.steps, trail.steps, follows);
}

class TrailsWriter {
 public:
  TrailsWriter(const Diagram& diagram, std::span<const Cause> chain)
      : diagram_(diagram),
        records_(diagram.records),
        instants_(decisive_instants(diagram, chain)) {}

  std::string write(std::size_t bytes) && {
    std::vector<std::string> rows;
    std::size_t kept = 0;
    for (const TrailRow& row : rows_by_importance()) {
      const std::size_t known_texts = texts_.size();
      std::string json = row_json(row.trails);
      std::size_t size = json.size() + 1;
      for (const std::string& text : std::span(texts_).subspan(known_texts))
        size += text.size() + 1;
      if (size > bytes) {
        texts_.resize(known_texts);
        break;
      }
      bytes -= size;
      kept += row.trails.size();
      rows.push_back(std::move(json));
    }

    std::vector<std::string> senders;
    for (const auto& [first, name] : records_.senders)
      senders.push_back(fmt::format(R"(["{}",{}])", first, string_json(name)));
    return fmt::format(
        R"({{"total":{},"kept":{},"hasReplicas":{},"unseen":{},"senders":[{}],"texts":[{}],"rows":[{}]}})",
        records_.total, kept, records_.has_replicas, records_.unseen, fmt::join(senders, ","),
        fmt::join(texts_, ","), fmt::join(rows, ","));
  }

 private:
  static std::string string_json(const std::string& text) {
    return script_json(json_text(nlohmann::ordered_json(text)));
  }

  std::vector<TrailRow> rows_by_importance() const {
    std::vector<TrailRow> rows;
    for (const RecordTrail& trail : records_.trails) {
      const bool joins = !rows.empty() && rows.back().trails.size() < trails_per_row &&
                         is_next_in_batch(rows.back().trails.back(), trail);
      if (!joins) rows.push_back({std::span(&trail, 0)});
      TrailRow& row = rows.back();
      row.trails = {row.trails.data(), row.trails.size() + 1};

      const bool is_in_log = records_.texts[trail.partition] == diagram_.subject;
      for (const RecordStep& step : trail.steps) {
        row.is_blamed |= is_in_log && std::ranges::contains(diagram_.log.offsets, step.offset);
        // The final read is a step of nearly all records, so it tells none apart.
        if (step.kind != RecordStep::Kind::read_finally)
          row.distance = std::min(row.distance, distance_to(instants_, step.at, step.at));
      }
    }
    sort_range(rows, {}, [](const TrailRow& row) {
      return std::tuple(!row.is_blamed, row.distance, row.trails.data());
    });
    return rows;
  }

  std::size_t place_of(std::uint32_t text) {
    const auto [place, is_new] = places_.try_emplace(text, texts_.size());
    if (is_new) texts_.push_back(string_json(records_.texts[text]));
    return place->second;
  }

  // Returns [partition, values, fate, steps]. A step is [kind, nanoseconds since the step before,
  // who, offset, operation, detail]. An offset is a string, because it may be too large for a
  // JavaScript number. It is that of the first value, and the others follow it.
  std::string row_json(std::span<const RecordTrail> trails) {
    std::vector<std::string> values;
    for (const RecordTrail& trail : trails) values.push_back(string_json(trail.value));

    std::vector<RecordStep> steps = trails.front().steps;
    std::erase_if(steps, [&](const RecordStep& step) { return step.at > diagram_.end; });
    std::vector<std::string> cells;
    // The difference of two times from a file may not fit into an integer.
    double before = 0;
    for (const RecordStep& step : steps) {
      const auto at = static_cast<double>(step.at.time_since_epoch().count());
      const std::size_t who = place_of(step.who);
      cells.push_back(fmt::format(R"([{},{},{},"{}",{},{}])", static_cast<int>(step.kind),
                                  at - std::exchange(before, at), who, step.offset, step.operation,
                                  place_of(step.detail)));
    }
    return fmt::format("[{},[{}],{},[{}]]", place_of(trails.front().partition),
                       fmt::join(values, ","), static_cast<int>(fate_of(steps)),
                       fmt::join(cells, ","));
  }

  const Diagram& diagram_;
  const RecordTrails& records_;
  const std::vector<Time> instants_;
  std::vector<std::string> texts_;               // Only those that the rows use, as JSON.
  std::map<std::uint32_t, std::size_t> places_;  // From RecordTrails::texts to `texts_`.
};

}  // namespace

std::string trails_json(const Diagram& diagram, std::span<const Cause> chain, std::size_t bytes) {
  return TrailsWriter(diagram, chain).write(bytes);
}

}  // namespace faultline::reports
