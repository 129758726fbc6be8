#include "harness/systems/kafka/verify/recording.h"

#include <algorithm>

#include "harness/systems/kafka/workloads/payload.h"
#include "harness/systems/kafka/workloads/record_number.h"
#include "runtime/sync.h"

namespace faultline::harness::verify {
namespace {

// These sizes were measured at peak memory use, which occurs when the report is written.
constexpr std::uint64_t bytes_per_operation = 770;
constexpr std::uint64_t bytes_of_a_record = 200;

bool is_denial(protocol::ErrorCode code) {
  switch (code) {
    case protocol::ErrorCode::unsupported_version:
    case protocol::ErrorCode::invalid_session_timeout:
    case protocol::ErrorCode::invalid_transaction_timeout:
    case protocol::ErrorCode::message_too_large:
    case protocol::ErrorCode::invalid_record: return true;
    default: return is_lack_of_right(code);
  }
}

}  // namespace

bool is_lack_of_right(protocol::ErrorCode code) {
  return code == protocol::ErrorCode::topic_authorization_failed ||
         code == protocol::ErrorCode::group_authorization_failed ||
         code == protocol::ErrorCode::cluster_authorization_failed ||
         code == protocol::ErrorCode::transactional_id_authorization_failed;
}

std::string change_text(const LeaderChange& change) {
  const std::string partition = "partition " + std::to_string(change.partition.partition);
  return change.leader < 0 ? partition + " has no leader"
                           : "broker " + std::to_string(change.leader) + " leads " + partition;
}

bool Recording::sleep(Duration time) const {
  return sleep_until(after(env.clock.now(), time)).has_value();
}

checkers::PartitionIndex Recording::history_partition(const TopicPartition& partition) {
  return recorder.partition({plan.short_name(partition), partition});
}

checkers::LogRecord Recording::history_record(const client::ConsumerRecord& record) {
  const Bytes payload = payload_of(record);
  std::optional<std::int64_t> value = read_payload(payload);
  const bool is_of_writer = value < record_number(writer_number + 1, 0);
  if (is_of_writer && payload.size() != plan.record_bytes) value.reset();
  return {history_partition(record.partition), record.offset,
          value ? *value : number_of_garbage(payload)};
}

void Recording::check_error(const std::string& node, const client::ClientError& error) {
  if (error.is_cancelled()) return;
  ++errors[std::string(client::code_name(error))];
  last_errors[node] = to_string(error);
  lacks_right = lacks_right || is_lack_of_right(error.code);
  if (!denied && is_denial(error.code)) denied = node + " got " + to_string(error);
}

const Achieved& Recording::achieved() {
  const std::vector<checkers::LogOperation>& operations = recorder.history().operations;
  for (; operations_seen_ < operations.size(); ++operations_seen_) {
    uncounted_.push_back(operations_seen_);
    achieved_.waiting += operations[operations_seen_].kind == checkers::OperationKind::send;
  }
  std::erase_if(uncounted_, [&](std::size_t index) {
    if (operations[index].completion_index == checkers::no_event) return false;
    count(operations[index]);
    return true;
  });
  return achieved_;
}

void Recording::count(const checkers::LogOperation& completed) {
  using enum checkers::OperationKind;
  const checkers::LogHistory& history = recorder.history();
  const std::span<const checkers::LogRecord> records = history.records_of(completed);
  const bool is_ok = completed.told() == checkers::Outcome::ok;
  if (completed.kind == send) {
    --achieved_.waiting;
    ++(is_ok ? achieved_.acknowledged : achieved_.failed);
    if (is_ok) achieved_.written.insert(records.front().partition);
    return;
  }

  const std::string& client = history.names.processes.at(completed.process);
  if (completed.kind == rebalance) achieved_.owned[client] = records.size();
  const auto is_past_start = [](const checkers::LogRecord& record) { return record.offset > 0; };
  const bool has_worked = members.contains(client) ? completed.kind == commit &&
                                                         std::ranges::any_of(records, is_past_start)
                                                   : completed.kind == poll && !records.empty();
  if (is_ok && has_worked) achieved_.working.insert(client);
}

std::uint64_t Recording::memory_bytes() const {
  const checkers::LogHistory& history = recorder.history();
  return (history.operations.size() + end_reader.read_count()) * bytes_per_operation +
         history.records.size() * bytes_of_a_record;
}

}  // namespace faultline::harness::verify
