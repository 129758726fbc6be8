// Most formats hold the same events, which are converted one by one. There are two exceptions. Our
// log format and Jepsen's are converted through a LogHistory. In the session notation, 0 means
// either a value or nothing, and only the end of the file shows which.
#include "checkers/formats/convert/convert.h"

#include <set>
#include <utility>
#include <vector>

#include "checkers/formats/convert/kafka_events.h"
#include "checkers/formats/convert/to_log.h"
#include "checkers/formats/history_jsonl.h"
#include "checkers/formats/write/write_value.h"

namespace faultline::formats {

namespace {

// Writes the initial values as an operation, because not every format has a header or comments to
// hold them.
Result<> copy_initial_values(const EventReader& reader, EventWriter& writer) {
  if (reader.initial().is_nil()) return {};
  Event event;
  event.process = 0;
  event.f = "init";
  event.value = reader.initial().at(0);
  TRY(writer.add(event, reader));
  event.type = EventType::ok;
  return writer.add(event, reader);
}

Result<LeftOut> copy(EventReader& reader, EventWriter& writer) {
  Event event;
  for (bool first = true; TRY(reader.next(event)); first = false) {
    if (first && (reader.header().contains("zookeeper") ||
                  reader.header().find("objects").items().size() > 1))
      return reader.error(
          "a history with sessions or several objects cannot be converted; `faultline check` reads "
          "it as it is");
    if (first) TRY(copy_initial_values(reader, writer));
    TRY(writer.add(event, reader));
  }
  TRY(writer.finish());
  return writer.left_out();
}

Result<LeftOut> convert_log(EventReader& reader, Format to, const WriteOptions& options,
                            const TextSink& sink) {
  const checkers::LogHistory history = TRY(read_log(reader));
  if (reader.header().contains("shares"))
    return reader.error(
        "a history with share groups cannot be converted; `faultline check` reads it as it is");
  if (to == Format::jsonl) {
    std::string header;
    if (const Value guarantees = reader.header().find("guarantees"); !guarantees.is_nil())
      append_json(guarantees, header += R"(,"guarantees":)");
    write_history(history, sink, header);
    return LeftOut();
  }
  const std::unique_ptr<EventWriter> writer = TRY(make_writer(to, options, sink));
  KafkaEvents events(history, options.lossy);
  LeftOut left_out = TRY(copy(events, *writer));
  for (const auto& [what, count] : events.left_out()) left_out[what] += count;
  return left_out;
}

// Buffers a history without timestamps, so that reads of 0 can be interpreted. If no operation
// writes 0 to a key, a read of 0 becomes a read of nil.
class KeptEvents final : public EventReader {
 public:
  Result<> load(EventReader& reader) {
    Event event;
    while (TRY(reader.next(event))) {
      event.value = arena_.deep_copy(event.value);
      event.f = "txn";
      events_.push_back(event);
      for (const Value& mop : event.value.items()) {
        if (mop.items()[0].text() == "w" && is_zero(mop))
          zero_written_.insert(mop.items()[1].integer());
      }
    }
    return {};
  }

  Result<bool> next(Event& event) override {
    if (next_ == events_.size()) return false;
    event = events_[next_++];
    mops_.clear();
    for (const Value& mop : event.value.items()) {
      const std::span<const Value> parts = mop.items();
      const bool nothing =
          is_zero(mop) && parts[0].text() == "r" && !zero_written_.contains(parts[1].integer());
      const Value read[] = {parts[0], parts[1], Value()};
      mops_.push_back(nothing ? Value::items(arena_.copy(std::span<const Value>(read))) : mop);
    }
    event.value = Value::items(mops_);
    return true;
  }

  Error error(const Value& /*where*/, std::string_view message) const override {
    return Error(Errc::unsupported, std::string(message));
  }

 private:
  static bool is_zero(const Value& mop) { return mop.items()[2].integer() == 0; }

  Arena arena_;
  std::vector<Event> events_;
  std::vector<Value> mops_;
  std::set<std::int64_t> zero_written_;  // The keys to which some operation writes 0.
  std::size_t next_ = 0;
};

}  // namespace

Result<LeftOut> convert(EventReader& reader, Format from, Format to, const WriteOptions& options,
                        const TextSink& sink) {
  const bool log = options.workload.kind == WorkloadKind::log;
  if (log && (from == Format::jsonl || to == Format::jsonl))
    return convert_log(reader, to, options, sink);
  const std::unique_ptr<EventWriter> writer = TRY(make_writer(to, options, sink));
  if (reader.has_realtime() || to == Format::sessions) return copy(reader, *writer);
  KeptEvents kept;
  TRY(kept.load(reader));
  return copy(kept, *writer);
}

}  // namespace faultline::formats
