#include "checkers/formats/convert/kafka_events.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <numeric>
#include <unordered_set>

#include "checkers/formats/convert/log_history_builder.h"

namespace faultline::formats {

using checkers::LogHistory;
using checkers::LogOperation;
using checkers::LogRecord;
using checkers::no_event;
using checkers::no_offset;
using checkers::OperationKind;
using checkers::Outcome;

namespace {

/// Returns whether any process has more than one operation in progress at a time.
bool has_overlaps(const LogHistory& history, std::span<const checkers::EventRef> events) {
  std::unordered_set<std::int32_t> busy;
  for (const checkers::EventRef& event : events) {
    const std::int32_t process = history.operations[event.operation].process;
    if (event.completion) {
      busy.erase(process);
    } else if (!busy.insert(process).second) {
      return true;
    }
  }
  return false;
}

bool is_known(OperationKind kind) {
  return has_values(kind) || kind == OperationKind::assign || kind == OperationKind::subscribe;
}

std::int64_t nanoseconds(Time time) { return time.time_since_epoch().count(); }

EventType completion_type_of(checkers::Outcome outcome) {
  if (outcome == checkers::Outcome::ok) return EventType::ok;
  return outcome == checkers::Outcome::fail ? EventType::fail : EventType::info;
}

}  // namespace

KafkaEvents::KafkaEvents(const LogHistory& history, bool lossy)
    : history_(history),
      lossy_(lossy),
      events_(events_in_order(history)),
      last_send_(last_event_of_sends(history)) {
  numbered_ = has_overlaps(history, events_);
  faults_.resize(history.faults.size());
  std::iota(faults_.begin(), faults_.end(), std::size_t{0});
  std::sort(faults_.begin(), faults_.end(), [&](std::size_t a, std::size_t b) {
    return std::pair(history.faults[a].begin, a) < std::pair(history.faults[b].begin, b);
  });
}

KafkaEvents::~KafkaEvents() = default;

Error KafkaEvents::error(const Value& /*where*/, std::string_view message) const {
  return Error(Errc::unsupported, fmt::format("{}: {}", describe(history_, operation_), message));
}

/// Handles a feature that Jepsen's format cannot express. Counts it if the conversion is lossy, and
/// fails otherwise.
Result<> KafkaEvents::lose(std::string_view what) {
  if (!lossy_) {
    return EventReader::error(
        fmt::format("only Faultline's own format can express {}; --lossy leaves this out", what));
  }
  ++left_out_[std::string(what)];
  return {};
}

Result<bool> KafkaEvents::next(Event& event) {
  arena_.clear();
  if (next_fault(event)) return true;
  while (next_event_ < events_.size()) {
    const auto [number, completion] = events_[next_event_++];
    const LogOperation& operation = history_.operations[number];
    operation_ = number;
    if (!is_known(operation.kind)) {
      if (!completion) TRY(lose(fmt::format("operations {}", to_string(operation.kind))));
      continue;
    }
    if (!completion) TRY(check(operation));
    write(operation, completion, event);
    return true;
  }
  return false;
}

// Emits the next fault if it starts no later than the next client event. Returns whether it did.
bool KafkaEvents::next_fault(Event& event) {
  if (next_fault_ == faults_.size()) return false;
  const checkers::FaultInterval& fault = history_.faults[faults_[next_fault_]];
  if (next_event_ < events_.size()) {
    const auto [number, completion] = events_[next_event_];
    const LogOperation& operation = history_.operations[number];
    if ((completion ? operation.completed : operation.invoked) < fault.begin) return false;
  }

  ++next_fault_;
  event = {};
  event.type = EventType::info;
  event.client = false;
  event.time = nanoseconds(fault.begin);
  event.f = fault.name;
  event.value = sequence({Value::keyword("target"), Value::text(fault.target),
                          Value::keyword("end"), Value::integer(nanoseconds(fault.end))},
                         Kind::map);
  return true;
}

Result<> KafkaEvents::check(const LogOperation& operation) {
  if (operation.end_offset != no_offset) TRY(lose("exact ends of polls"));
  if (operation.acks != checkers::Acks::all) TRY(lose("acknowledgements under acks=1 and acks=0"));
  if (operation.kind == OperationKind::poll &&
      operation.final_read != (operation.invoke_index > last_send_))
    TRY(lose("final polls other than those after all sends"));
  const checkers::OperationDetails& details = history_.details_of(operation);
  if (details.group != 0 || details.generation >= 0) TRY(lose("groups and their generations"));
  if (details.decided_at != no_event) TRY(lose("the moment when a transaction was decided"));
  return check_records(operation);
}

Result<> KafkaEvents::check_records(const LogOperation& operation) {
  const std::span<const LogRecord> records = history_.records_of(operation);
  for (std::uint32_t i = 0; i < records.size(); ++i) {
    if (history_.attributes_of(operation.first_record + i) != checkers::RecordAttributes{})
      TRY(lose("attributes of records"));
  }

  if (has_values(operation.kind) || records.empty()) return {};
  const std::int64_t offset = records.front().offset;
  const bool alike = std::ranges::all_of(
      records, [&](const LogRecord& record) { return record.offset == offset; });
  if (!alike || (offset != no_offset && offset != 0)) TRY(lose("offsets to resume from"));
  return {};
}

/// Returns the partition's name, as an integer if the name is a plain decimal number.
Value KafkaEvents::partition(checkers::PartitionIndex id) const {
  const std::string_view name = history_.partition_name(id);
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), number);
  const bool whole =
      error == std::errc{} && end == name.data() + name.size() && std::to_string(number) == name;
  return whole ? Value::integer(number) : Value::text(name);
}

Value KafkaEvents::sequence(std::initializer_list<Value> items, Kind kind) {
  return Value::items(arena_.copy(std::span<const Value>(items.begin(), items.size())), kind);
}

void KafkaEvents::write(const LogOperation& operation, bool completion, Event& event) {
  event = {};
  event.type = EventType::invoke;
  if (completion) {
    event.type = completion_type_of(operation.outcome);
    if (operation.error != 0) event.error = Value::text(history_.errors[operation.error]);
  }
  event.process = operation.process;
  event.time = nanoseconds(completion ? operation.completed : operation.invoked);
  event.f = to_string(operation.kind);

  std::vector<Value> items;
  std::vector<Value> fields;
  if (numbered_) fields = {Value::text("op"), Value::integer(operation_)};
  if (has_values(operation.kind)) {
    add_sends(operation, completion && operation.acks == checkers::Acks::all, items);
    add_polls(operation, completion, items);
    add_consumer_fields(operation, completion, fields);
  } else {
    if (operation.kind == OperationKind::subscribe) members_.insert(operation.process);
    const std::span<const LogRecord> records = history_.records_of(operation);
    for (const LogRecord& record : records) items.push_back(partition(record.partition));
    if (!records.empty() &&
        std::ranges::all_of(records, [](const LogRecord& record) { return record.offset == 0; })) {
      fields.push_back(Value::keyword("seek-to-beginning?"));
      fields.push_back(Value::boolean(true));
    }
  }

  event.value = Value::items(arena_.copy(items));
  event.fields = Value::items(arena_.copy(fields), Kind::map);
}

// A subscribed process needs a :rebalance-log, even an empty one. Without it, a reader assumes a
// rebalance in every poll.
void KafkaEvents::add_consumer_fields(const LogOperation& operation, bool completion,
                                      std::vector<Value>& fields) {
  if (!completion) {
    if (operation.read_committed)
      fields.insert(fields.end(), {Value::keyword("read-committed?"), Value::boolean(true)});
  } else if (operation.rebalanced) {
    fields.insert(fields.end(),
                  {Value::keyword("rebalance-log"), sequence({Value::keyword("rebalanced")})});
  } else if (members_.contains(operation.process)) {
    fields.insert(fields.end(), {Value::keyword("rebalance-log"), sequence({})});
  }
}

// Adds [:send k v], or [:send k [offset v]] if the offset is known.
void KafkaEvents::add_sends(const LogOperation& operation, bool offsets, std::vector<Value>& mops) {
  for (const LogRecord& record : history_.sent_by(operation)) {
    Value value = Value::integer(record.value);
    if (offsets && record.offset != no_offset)
      value = sequence({Value::integer(record.offset), value});
    mops.push_back(sequence({Value::keyword("send"), partition(record.partition), value}));
  }
}

// Adds [:poll] for an invocation, or [:poll {k [[offset v] ...]}] for a completion. If a partition
// appears again after a different partition, a new poll begins, so that the records keep their
// order.
void KafkaEvents::add_polls(const LogOperation& operation, bool completion,
                            std::vector<Value>& mops) {
  if (operation.kind == OperationKind::send) return;
  const std::span<const LogRecord> records = history_.polled_by(operation);
  const std::vector<checkers::PartitionIndex>& found_empty =
      history_.details_of(operation).found_empty;
  if (records.empty() && found_empty.empty() && operation.kind == OperationKind::txn) return;

  std::vector<Value> map;
  std::vector<checkers::PartitionIndex> in_map;
  const auto close = [&] {
    const Value polled = Value::items(arena_.copy(map), Kind::map);
    mops.push_back(completion ? sequence({Value::keyword("poll"), polled})
                              : sequence({Value::keyword("poll")}));
    map.clear();
    in_map.clear();
  };

  for (std::size_t begin = 0; begin < records.size();) {
    const checkers::PartitionIndex id = records[begin].partition;
    if (std::ranges::find(in_map, id) != in_map.end()) close();
    std::vector<Value> messages;
    for (; begin < records.size() && records[begin].partition == id; ++begin)
      messages.push_back(
          sequence({Value::integer(records[begin].offset), Value::integer(records[begin].value)}));
    map.push_back(partition(id));
    map.push_back(Value::items(arena_.copy(messages)));
    in_map.push_back(id);
  }

  for (const checkers::PartitionIndex id : found_empty) {
    if (std::ranges::find(in_map, id) != in_map.end()) close();
    map.insert(map.end(), {partition(id), sequence({})});
    in_map.push_back(id);
  }
  close();
}

}  // namespace faultline::formats
