#include "harness/systems/kafka/verify/recording.h"

#include "harness/systems/kafka/workloads/payload.h"
#include "harness/systems/kafka/workloads/record_number.h"
#include "runtime/sync.h"

namespace faultline::harness::verify {
namespace {

// The delivery timeout must outlast the failover of an unresponsive leader, which takes one or two
// request timeouts.
constexpr int request_timeouts_per_delivery = 3;
// After a seek a consumer waits this long for the fetch that is under way.
constexpr Duration fetch_wait = 100ms;
// These sizes were measured at peak memory use, which occurs when the report is written.
constexpr std::uint64_t bytes_per_operation = 700;
constexpr std::uint64_t bytes_of_a_record = 200;

bool is_denial(protocol::ErrorCode code) {
  switch (code) {
    case protocol::ErrorCode::topic_authorization_failed:
    case protocol::ErrorCode::group_authorization_failed:
    case protocol::ErrorCode::cluster_authorization_failed:
    case protocol::ErrorCode::transactional_id_authorization_failed:
    case protocol::ErrorCode::unsupported_version:
    case protocol::ErrorCode::invalid_session_timeout:
    case protocol::ErrorCode::invalid_transaction_timeout:
    case protocol::ErrorCode::message_too_large:
    case protocol::ErrorCode::invalid_record: return true;
    default: return false;
  }
}

}  // namespace

std::string change_text(const LeaderChange& change) {
  const std::string partition = "partition " + std::to_string(change.partition.partition);
  return change.leader < 0 ? partition + " has no leader"
                           : "broker " + std::to_string(change.leader) + " leads " + partition;
}

bool Recording::sleep(Duration time) const {
  return sleep_until(after(env.clock.now(), time)).has_value();
}

std::vector<TopicPartition> Recording::partitions_of(const std::string& topic) const {
  std::vector<TopicPartition> partitions;
  for (std::int32_t number = 0; number < plan.partitions; ++number)
    partitions.push_back({topic, number});
  return partitions;
}

checkers::PartitionIndex Recording::history_partition(const TopicPartition& partition) {
  return recorder.partition({plan.short_name(partition), partition});
}

client::ProducerConfig Recording::producer_config() const {
  client::ProducerConfig config;
  config.cluster = plan.cluster;
  config.block_max = plan.timeout();
  config.delivery_timeout = plan.timeout() * request_timeouts_per_delivery;
  return config;
}

client::ConsumerConfig Recording::consumer_config(const std::string& topic) const {
  client::ConsumerConfig config;
  config.cluster = plan.cluster;
  config.offset_reset = client::OffsetReset::none;
  config.fetch_wait_max = fetch_wait;
  if (topic == plan.copy_topic()) config.isolation = client::Isolation::read_committed;
  return config;
}

std::int32_t Recording::new_process(const std::string& name) {
  recorder.names().processes[processes_] = name;
  return processes_++;
}

Sender Recording::new_sender(const std::string& name) {
  const std::int64_t first_value = record_number(senders_++, 0);
  recorder.names().senders[first_value] = name;
  return {name, new_process(name), first_value};
}

std::pair<checkers::LogRecord, client::ProducerRecord> Recording::new_record(
    Sender& sender, const TopicPartition& partition) {
  const std::int64_t value = sender.next_value++;
  client::ProducerRecord record;
  record.topic = partition.topic;
  record.partition = partition.partition;
  record.value = make_payload(value, plan.record_bytes);
  return {checkers::LogRecord{history_partition(partition), checkers::no_offset, value},
          std::move(record)};
}

void Recording::complete_send(const Sender& sender, checkers::OperationId send,
                              const client::ClientResult<client::Acknowledgement>& result) {
  ClientHistory::complete_send(send, result);
  ++(result ? acknowledged : failed);
  if (!result) note(sender.name, result.error());
}

checkers::LogRecord Recording::history_record(const client::ConsumerRecord& record) {
  const Bytes payload = payload_of(record);
  const std::optional<std::int64_t> value =
      payload.size() == plan.record_bytes ? read_payload(payload) : std::nullopt;
  return {history_partition(record.partition), record.offset,
          value ? *value : number_of_garbage(payload)};
}

void Recording::note_commit(const std::string& group, const client::Offsets& offsets) {
  for (const auto& [partition, offset] : offsets) committed[group][partition] = offset;
}

std::string Recording::note(const std::string& name, const client::ClientError& error) {
  std::string text = to_string(error);
  if (error.is_cancelled()) return text;
  ++errors[std::string(error.is_transport() ? to_string(error.transport.code)
                                            : to_string(error.code))];
  last_errors[name] = text;
  if (!denied && is_denial(error.code)) denied = name + " got " + text;
  return text;
}

std::uint64_t Recording::memory_bytes() const {
  const checkers::LogHistory& history = recorder.history();
  return (history.operations.size() + end_reader.read_count()) * bytes_per_operation +
         history.records.size() * bytes_of_a_record;
}

}  // namespace faultline::harness::verify
