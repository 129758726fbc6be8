#include "checkers/formats/merged_reader.h"
#include "checkers/formats/names.h"
#include "checkers/formats/read/named_processes.h"

#include <fmt/format.h>

#include <limits>
#include <optional>
#include <tuple>
#include <unordered_map>
#include <utility>

namespace faultline::formats {

namespace {

class MergedReader final : public EventReader {
 public:
  explicit MergedReader(std::vector<NamedReader> readers) {
    for (NamedReader& reader : readers) sources_.push_back({std::move(reader), {}, false, 0, {}});
  }

  Result<bool> next(Event& event) override {
    if (!begun_) {
      begun_ = true;
      for (Source& source : sources_) TRY(advance(source));
      TRY(merge_headers());
      TRY(merge_initial_values());
    } else {
      TRY(advance(sources_[current_]));
    }

    const std::optional<std::size_t> chosen = first();
    if (!chosen) return false;
    current_ = *chosen;
    Source& source = sources_[current_];
    if (source.head.client) TRY(check_order(source));
    event = source.head;
    event.index.reset();
    TRY(renumber(event, source));
    return true;
  }

  Error error(const Value& where, std::string_view message) const override {
    return sources_[current_].from.reader->error(where, message);
  }
  Value header() const override { return header_; }
  Value initial() const override { return initial_; }
  bool has_realtime() const override { return true; }

 private:
  struct Source {
    NamedReader from;
    Event head;
    bool live = false;
    std::int64_t last_time = std::numeric_limits<std::int64_t>::min();
    // The merged event count at each client event of this file. It is used to translate the
    // "decided" field.
    std::vector<std::uint32_t> events_until;
  };

  Result<> advance(Source& source) {
    source.live = TRY(source.from.reader->next(source.head));
    if (!source.live) return {};
    const Event& head = source.head;
    const EventReader& reader = *source.from.reader;
    if (!reader.has_realtime() || !head.time)
      return reader.error(
          "to be merged, each event needs its \"time\", by a clock common to all files");

    if (!head.client) return {};
    if (!head.process) return reader.error("to be merged, each event needs its \"process\"");
    // Each file has numbered its own names.
    const Value id =
        head.process_name.empty() ? Value::integer(*head.process) : Value::text(head.process_name);
    TRY(processes_.identify_client(id, source.head, reader));
    if (*head.time < source.last_time)
      return reader.error(head.fields.find("time"), "this event is earlier than the one before it");
    source.last_time = *head.time;

    const auto [owner, is_new] = owners_.emplace(*head.process, &source);
    if (is_new || owner->second == &source) return {};
    return reader.error(
        head.fields.find("process"),
        fmt::format("process {} is in {} as well; give the clients of all files different numbers",
                    plain_text(id), owner->second->from.name));
  }

  // Returns whether the source's next event is a fault in our own format. That format lists faults
  // first, regardless of their times.
  bool is_leading_fault(const Source& source) const {
    return !source.head.client && !header_.is_nil();
  }

  // Returns the source with the earliest event. At equal times, invocations come before
  // completions.
  std::optional<std::size_t> first() const {
    std::optional<std::size_t> best;
    const auto rank = [&](const Source& source) {
      return std::tuple(!is_leading_fault(source), *source.head.time,
                        source.head.type != EventType::invoke);
    };
    for (std::size_t i = 0; i < sources_.size(); ++i) {
      if (sources_[i].live && (!best || rank(sources_[i]) < rank(sources_[*best]))) best = i;
    }
    return best;
  }

  // Fails if an invocation would follow another file's completion with the same time, because their
  // real order is unknown.
  Result<> check_order(const Source& source) {
    if (*source.head.time != now_) returned_.clear();
    now_ = *source.head.time;
    if (source.head.type != EventType::invoke) {
      returned_.push_back(&source);
      return {};
    }

    for (const Source* other : returned_) {
      if (other == &source) continue;
      return source.from.reader->error(
          source.head.fields.find("time"),
          fmt::format("at this time an operation of {} ended, and one of this file began after "
                      "another event: their order is unknown"
                      "; record times with a finer clock",
                      other->from.name));
    }
    return {};
  }

  // Operation numbers and event numbers are local to each file, so the merged history needs new
  // numbers.
  Result<> renumber(Event& event, Source& source) {
    if (event.client) source.events_until.push_back(++count_);
    const Value number = event.fields.find("op");
    const Value decided = event.fields.find("decided");
    if (!number.is_integer() && !decided.is_integer()) return {};

    arena_.clear();
    const auto files = static_cast<std::int64_t>(sources_.size());
    if (number.is_integer() &&
        (number.integer() < 0 ||
         number.integer() > std::numeric_limits<std::int64_t>::max() / files - 1))
      return error(number, "to be merged, operation numbers must not be negative or too large");

    std::vector<Value> entries(event.fields.items().begin(), event.fields.items().end());
    for (std::size_t i = 0; i + 1 < entries.size(); i += 2) {
      Value& value = entries[i + 1];
      if (!value.is_integer()) continue;
      if (entries[i].text() == "op")
        value = Value::integer(value.integer() * files + static_cast<std::int64_t>(current_))
                    .at(value.position());
      if (entries[i].text() == "decided")
        value = Value::integer(merged_count(value.integer(), source)).at(value.position());
    }
    event.fields = Value::items(arena_.copy(entries), Kind::map).at(event.fields.position());
    return {};
  }

  // Converts a count of events in `source` to the corresponding count in the merged history.
  std::int64_t merged_count(std::int64_t events, const Source& source) const {
    if (events <= 0 || source.events_until.empty()) return 0;
    const auto known = static_cast<std::int64_t>(source.events_until.size());
    return source.events_until[static_cast<std::size_t>(std::min(events, known) - 1)];
  }

  Result<> merge_initial_values() {
    for (const Source& source : sources_) {
      const Value stated = source.from.reader->initial();
      if (initial_.is_nil()) initial_ = stated;
      if (!stated.is_nil() && stated != initial_)
        return source.from.reader->error("an earlier file states other initial values");
    }
    return {};
  }

  // Builds a header with the partitions of all files and their common model.
  Result<> merge_headers() {
    std::vector<Value> partitions;
    for (std::size_t i = 0; i < sources_.size(); ++i) {
      const Value header = sources_[i].from.reader->header();
      if (header.is_nil()) return {};
      current_ = i;
      const Value model = sources_.front().from.reader->header().find("model");
      if (!(header.find("model") == model))
        return error(Value(), fmt::format("the model in its header differs from that of {}",
                                          sources_.front().from.name));
      for (const Value& name : header.find("partitions").items()) partitions.push_back(name);
    }

    std::vector<Value> entries{Value::text("partitions"), Value::items(kept_.copy(partitions))};
    const Value model = sources_.front().from.reader->header().find("model");
    if (!model.is_nil()) entries.insert(entries.end(), {Value::text("model"), model});
    header_ = Value::items(kept_.copy(entries), Kind::map);
    return {};
  }

  NamedProcesses processes_;
  std::vector<Source> sources_;
  std::size_t current_ = 0;  // The source of the last event that was read.
  bool begun_ = false;
  Value header_;
  Value initial_;
  Arena kept_;   // The storage for the header.
  Arena arena_;  // The storage for the last event that was read.
  // The source to which each process belongs.
  std::unordered_map<std::int32_t, const Source*> owners_;
  std::int64_t now_ = std::numeric_limits<std::int64_t>::min();
  std::vector<const Source*> returned_;  // The sources with an operation that ended at `now_`.
  std::uint32_t count_ = 0;
};

}  // namespace

std::unique_ptr<EventReader> make_merged_reader(std::vector<NamedReader> readers) {
  return std::make_unique<MergedReader>(std::move(readers));
}

}  // namespace faultline::formats
