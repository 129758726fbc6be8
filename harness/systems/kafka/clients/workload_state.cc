#include "harness/systems/kafka/clients/workload_state.h"

#include <algorithm>

#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/topic_settings.h"
#include "harness/systems/kafka/workloads/payload.h"
#include "harness/systems/kafka/workloads/record_number.h"

namespace faultline::harness {

checkers::Outcome history_outcome(const client::ClientResult<>& result) {
  if (result) return checkers::Outcome::ok;
  return result.error().definite ? checkers::Outcome::fail : checkers::Outcome::indefinite;
}

WorkloadState::WorkloadState(const Scenario& sampled, RandomSource random, BrokersOf owner)
    : scenario(sampled),
      spec(spec_of(sampled)),
      traits(traits_of(sampled, owner)),
      topics(sampled),
      random_(random) {}

std::optional<std::int16_t> WorkloadState::transaction_version(const Pipeline& pipeline,
                                                               RandomStream random) const {
  if (pipeline.versions.empty() && traits.negotiates_transaction_version) return std::nullopt;
  const std::vector<std::int64_t> versions = transaction_versions_of(scenario, pipeline);
  return static_cast<std::int16_t>(random.pick(std::span<const std::int64_t>(versions)));
}

checkers::PartitionIndex WorkloadState::log_of(const TopicPartition& partition,
                                               const checkers::Subject& name) {
  const checkers::PartitionIndex log = recorder.partition(name);
  logs_[partition].insert(log);
  return log;
}

checkers::PartitionIndex WorkloadState::history_partition(const TopicPartition& partition) {
  if (remade.any()) return log_of(partition, remade.subject(partition));
  const auto [entry, added] = sole_logs_.try_emplace(partition);
  if (added) entry->second = log_of(partition, partition);
  return entry->second;
}

checkers::PartitionIndex WorkloadState::history_partition(const TopicPartition& partition,
                                                          const Uuid& topic_id) {
  return remade.any() ? log_of(partition, remade.subject(partition, topic_id))
                      : history_partition(partition);
}

checkers::LogRecord WorkloadState::history_record(const client::ConsumerRecord& record) {
  const Bytes payload = payload_of(record);
  // Only the topic's settings excuse another timestamp than the producer's.
  const bool is_restamped =
      record.timestamp_is_append_time && topics[record.partition.topic].has_append_time;
  const std::optional<std::int64_t> number =
      is_as_labelled(record, is_restamped) ? read_payload(payload) : std::nullopt;
  const checkers::PartitionIndex partition = history_partition(record.partition, record.topic_id);
  if (number) note_read(partition, *number);
  return {partition, record.offset, number ? *number : number_of_garbage(payload)};
}

std::vector<checkers::LogRecord> WorkloadState::positions_in(const TopicPartition& partition,
                                                             std::int64_t offset) {
  const checkers::PartitionIndex newest = history_partition(partition);
  std::vector<checkers::LogRecord> records{{newest, offset}};
  if (!remade.any()) return records;
  for (const checkers::PartitionIndex id : logs_.at(partition)) {
    if (id != newest) records.push_back({id, offset});
  }
  return records;
}

// A step may recreate a topic while a record is on its way.
void WorkloadState::note_sent(checkers::PartitionIndex partition, std::int64_t number) {
  if (remade.any() || !scenario.steps.empty()) sent_to_[number] = {.partition = partition};
}

void WorkloadState::note_settled(std::int64_t number) {
  if (const auto sent = sent_to_.find(number); sent != sent_to_.end())
    sent->second.is_settled = true;
}

void WorkloadState::note_entry(checkers::PartitionIndex partition, std::int64_t offset) {
  std::int64_t& entered_at = entered_at_[partition];
  entered_at = std::max(entered_at, offset);
}

// Producers address a topic by name. A record whose outcome was unknown when its topic was deleted
// may have reached the recreated topic. In that case, the record also counts as sent to the new
// topic.
void WorkloadState::note_read(checkers::PartitionIndex partition, std::int64_t number) {
  if (!remade.any()) return;
  const auto sent = sent_to_.find(number);
  if (sent == sent_to_.end() || sent->second.is_settled || sent->second.partition == partition)
    return;
  if (!strays_.insert({partition, number}).second) return;
  const std::vector<checkers::LogRecord> records{{partition, checkers::no_offset, number}};
  recorder.invoke_send(new_process(recorder.history().names.sender(number)), now(), records);
}

bool WorkloadState::is_closing(const std::string& node) const {
  const auto request = close_requests.find(node);
  return request != close_requests.end() && request->second.is_set();
}

Result<> WorkloadState::rest_until(const std::string& node, Time end) {
  Result<> woken = close_requests[node].wait(end);
  return woken || woken.error() == Errc::timed_out ? Result<>() : woken;
}

std::int32_t WorkloadState::new_process(const std::string& client) {
  recorder.names().processes[next_process_] = client;
  return next_process_++;
}

void WorkloadState::name_sender(std::uint32_t number, const std::string& client) {
  recorder.names().senders[record_number(number, 0)] = client;
}

PolledRecords WorkloadState::polled(std::span<const client::ConsumerRecord> records,
                                    PolledRecords earlier) {
  for (const client::ConsumerRecord& record : records) {
    earlier.records.push_back(history_record(record));
    earlier.attributes.push_back({.producer = record.producer_id,
                                  .sequence = record.sequence,
                                  .epoch = record.producer_epoch});
  }
  return earlier;
}

std::vector<checkers::LogRecord> WorkloadState::listed(const client::PartitionSet& partitions,
                                                       const client::Offsets& offsets) {
  std::vector<checkers::LogRecord> records;
  for (const TopicPartition& partition : partitions) {
    const auto found = offsets.find(partition);
    records.push_back({history_partition(partition),
                       found == offsets.end() ? checkers::no_offset : found->second});
  }
  return records;
}

checkers::OperationId WorkloadState::record_positioning(
    checkers::OperationKind kind, std::int32_t process,
    std::span<const checkers::LogRecord> partitions) {
  const checkers::OperationId operation =
      recorder.invoke_positioning(kind, process, now(), partitions);
  recorder.complete(operation, now(), checkers::Outcome::ok);
  return operation;
}

// Records an assign to offset 0 first, so that a repeated final read does not count as a
// continuation of the previous one.
checkers::OperationId WorkloadState::invoke_final_read(std::int32_t process,
                                                       const TopicPartition& partition) {
  record_positioning(checkers::OperationKind::assign, process,
                     listed({partition}, {{partition, 0}}));
  return recorder.invoke_poll(process, now(), /*final_read=*/true);
}

void WorkloadState::complete_poll(checkers::OperationId poll, const PolledRecords& given,
                                  std::string_view error) {
  recorder.complete_poll(poll, now(), checkers::Outcome::ok, given.records, error,
                         given.attributes);
}

void WorkloadState::fail_poll(checkers::OperationId poll, std::string_view error) {
  recorder.complete_poll(poll, now(), checkers::Outcome::fail, {}, error);
}

void WorkloadState::complete_send(checkers::OperationId send,
                                  const client::ClientResult<client::Acknowledgement>& result) {
  if (result)
    return recorder.complete_send(send, now(), checkers::Outcome::ok,
                                  std::span(&result->offset, 1));
  recorder.complete_send(send, now(), history_outcome(result.error()), {},
                         to_string(result.error()));
}

}  // namespace faultline::harness
