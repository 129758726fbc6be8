#include "reports/html/diagram.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "base/sort.h"
#include "reports/html/markup.h"
#include "reports/scene.h"

namespace faultline::reports {
namespace {

// If a witness has more operations than this, only the latest are marked.
constexpr std::size_t max_offending = 16;
// The page shows details around at most this many faults. They share the page's size budgets, so
// each additional fault leaves less detail for the others.
constexpr std::size_t max_detailed_faults = 8;
constexpr std::size_t max_link_bytes = 300;

/// Returns the diagram's lanes that occur in a list such as "a, b".
std::vector<std::string> lanes_among(const Diagram& diagram, std::string_view list) {
  const std::string names = ", " + std::string(list) + ",";
  std::vector<std::string> lanes;
  for (const Lane& lane : diagram.lanes) {
    if (names.find(", " + lane.name + ",") != std::string::npos) lanes.push_back(lane.name);
  }
  return lanes;
}

// Returns a summary such as "op 5: offsets 3–7 acknowledged" if one offset range describes the
// whole operation.
std::string gist_of(const checkers::LogHistory& history, std::uint32_t index,
                    std::size_t partitions) {
  const checkers::LogOperation& done = history.operations[index];
  const bool sends = done.kind == checkers::OperationKind::send;
  if (partitions != 1 || done.told() != checkers::Outcome::ok) return {};
  if (!sends && done.kind != checkers::OperationKind::poll) return {};

  const std::span<const checkers::LogRecord> records = history.records_of(done);
  if (records.empty()) return fmt::format("op {}: end at offset {}", index, done.end_offset);
  const auto jumps = [](const auto& one, const auto& next) {
    return next.offset <= one.offset || next.offset - 1 != one.offset;
  };
  if (records.front().offset < 0 || std::ranges::adjacent_find(records, jumps) != records.end())
    return {};

  const std::string offsets =
      records.size() == 1
          ? fmt::format("offset {}", records.front().offset)
          : fmt::format("offsets {}–{}", records.front().offset, records.back().offset);
  return fmt::format("op {}: {} {}", index, offsets, sends ? "acknowledged" : "read");
}

}  // namespace

void complete_content(Content& content) {
  if (content.deferred) content = std::exchange(content.deferred, nullptr)();
}

std::vector<Operation> operations_of(const checkers::LogHistory& history, bool has_clock) {
  std::vector<Operation> operations;
  operations.reserve(history.operations.size());
  for (std::uint32_t index = 0; index < history.operations.size(); ++index) {
    const checkers::LogOperation& done = history.operations[index];
    std::set<std::string_view> partitions;
    for (const checkers::LogRecord& record : history.records_of(done))
      partitions.insert(history.partition_name(record.partition));
    if (done.end_offset != checkers::no_offset)
      partitions.insert(history.partition_name(done.end_partition));

    const std::uint32_t last_event =
        done.completion_index == checkers::no_event ? done.invoke_index : done.completion_index;
    const std::size_t sent = history.sent_by(done).size();
    operations.push_back(
        {.lane = history.names.process(done.process),
         .begin = has_clock ? done.invoked : Time(1s * done.invoke_index),
         .end = has_clock ? end_of(done) : Time(1s * last_event),
         .text = "op " + std::to_string(index) + ": " + checkers::action_text(history, index),
         .outcome = done.told(),
         .subjects = std::vector<std::string>(partitions.begin(), partitions.end()),
         .writes = sent > 0,
         .records = static_cast<std::uint32_t>(sent > 0 ? sent : history.polled_by(done).size()),
         .gist = gist_of(history, index, partitions.size()),
         .unanswered = done.acks == checkers::Acks::none,
         .final_read = done.final_read});
  }
  return operations;
}

void set_operations(Diagram& diagram, std::vector<Operation> operations,
                    std::span<const std::uint32_t> witness, std::optional<std::size_t> offender) {
  for (std::size_t i = 0; i < witness.size(); ++i) {
    if (i + max_offending < witness.size() && i != offender) continue;
    Operation& operation = operations.at(witness[i]);
    (offender && i != offender ? operation.supporting : operation.offending) = true;
  }
  if (witness.size() > max_offending)
    diagram.omitted.push_back(
        fmt::format("Only the last {} of the {} operations that show the violation are marked.",
                    max_offending, witness.size()));

  std::set<std::string> known;
  for (const Lane& lane : diagram.lanes) known.insert(lane.name);
  if (diagram.begin == diagram.end && !operations.empty())
    diagram.begin = diagram.end = operations.front().begin;
  for (const Operation& operation : operations) {
    if (known.insert(operation.lane).second) diagram.lanes.push_back({operation.lane, true});
    diagram.begin = std::min(diagram.begin, operation.begin);
    diagram.end = std::max(diagram.end, operation.end);
  }
  diagram.operations = std::move(operations);
}

std::vector<Cause> witness_chain(const Diagram& diagram) {
  const Operation* last = nullptr;
  for (const Operation& operation : diagram.operations) {
    if (operation.offending && (last == nullptr || operation.end >= last->end)) last = &operation;
  }
  if (last == nullptr) return {};

  // An operation that outlasts the violation is a link from when it began.
  const auto link = [&](const Operation& operation, Cause::Kind kind) {
    const bool outlasts = operation.end > last->end;
    const Time at = outlasts ? std::min(operation.begin, last->end) : operation.end;
    return Cause{kind, at.time_since_epoch(), operation.lane, "",
                 operation.lane + (outlasts ? " begins " : ", ") +
                     shortened(operation.text, max_link_bytes)};
  };
  std::vector<Cause> chain;
  for (const Operation& operation : diagram.operations) {
    if (operation.is_in_witness() && &operation != last)
      chain.push_back(link(operation, Cause::Kind::reaction));
  }
  sort_range(chain, {}, &Cause::at);
  chain.push_back(link(*last, Cause::Kind::violation));
  return chain;
}

std::vector<Time> decisive_instants(const Diagram& diagram, std::span<const Cause> chain) {
  std::set<Time> instants;
  for (const Cause& cause : chain) instants.emplace(cause.at);
  for (const Operation& operation : diagram.operations) {
    if (operation.is_in_witness()) instants.insert(operation.end);
  }
  if (instants.empty()) instants.insert(diagram.end);
  return {instants.begin(), instants.end()};
}

std::vector<Time> detailed_instants(std::span<const Time> decisive, std::vector<Time> faults) {
  sort_range(faults, {}, [&](Time at) { return std::pair(distance_to(decisive, at, at), at); });
  std::set<Time> instants(decisive.begin(), decisive.end());
  const std::size_t most = instants.size() + max_detailed_faults;
  for (const Time at : faults) {
    if (instants.size() < most) instants.insert(at);
  }
  return {instants.begin(), instants.end()};
}

Duration distance_to(std::span<const Time> instants, Time begin, Time end) {
  const auto next = std::ranges::lower_bound(instants, begin);
  const Duration ahead = next == instants.end() ? Duration::max() : *next - std::min(*next, end);
  return next == instants.begin() ? ahead : std::min(ahead, begin - *std::prev(next));
}

std::vector<std::string> affected_lanes(const Diagram& diagram,
                                        const checkers::FaultInterval& fault) {
  const std::string_view target = fault.target;
  const std::size_t arrow = target.find("> ");
  if (arrow == std::string_view::npos) return lanes_among(diagram, target);
  const std::vector<std::string> left =
      lanes_among(diagram, target.substr(0, target.rfind(' ', arrow)));
  const std::vector<std::string> right = lanes_among(diagram, target.substr(arrow + 2));
  return left.size() <= right.size() ? left : right;
}

const Message* response_to(const Diagram& diagram, const Operation& operation) {
  const Message* response = nullptr;
  for (const Message& message : diagram.messages) {
    if (message.to == operation.lane && message.arrived == operation.end) response = &message;
  }
  return response;
}

}  // namespace faultline::reports
