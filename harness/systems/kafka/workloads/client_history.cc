#include "harness/systems/kafka/workloads/client_history.h"

namespace faultline::harness {

checkers::Outcome history_outcome(const client::ClientResult<>& result) {
  if (result) return checkers::Outcome::ok;
  return result.error().definite ? checkers::Outcome::fail : checkers::Outcome::indefinite;
}

PolledRecords ClientHistory::polled(std::span<const client::ConsumerRecord> records,
                                    PolledRecords earlier) {
  for (const client::ConsumerRecord& record : records) {
    earlier.records.push_back(history_record(record));
    earlier.attributes.push_back({.producer = record.producer_id,
                                  .sequence = record.sequence,
                                  .epoch = record.producer_epoch});
  }
  return earlier;
}

std::vector<checkers::LogRecord> ClientHistory::listed(const client::PartitionSet& partitions,
                                                       const client::Offsets& offsets) {
  std::vector<checkers::LogRecord> records;
  for (const TopicPartition& partition : partitions) {
    const auto found = offsets.find(partition);
    records.push_back({history_partition(partition),
                       found == offsets.end() ? checkers::no_offset : found->second});
  }
  return records;
}

checkers::OperationId ClientHistory::record_positioning(
    checkers::OperationKind kind, std::int32_t process,
    std::span<const checkers::LogRecord> partitions) {
  const checkers::OperationId operation =
      recorder.invoke_positioning(kind, process, now(), partitions);
  recorder.complete(operation, now(), checkers::Outcome::ok);
  return operation;
}

// Records an assign to offset 0 first, so that a repeated final read does not count as a
// continuation of the previous one.
checkers::OperationId ClientHistory::invoke_final_read(std::int32_t process,
                                                       const TopicPartition& partition) {
  record_positioning(checkers::OperationKind::assign, process,
                     listed({partition}, {{partition, 0}}));
  return recorder.invoke_poll(process, now(), /*final_read=*/true);
}

void ClientHistory::complete_poll(checkers::OperationId poll, const PolledRecords& given,
                                  std::string_view error) {
  recorder.complete_poll(poll, now(), checkers::Outcome::ok, given.records, error,
                         given.attributes);
}

void ClientHistory::fail_poll(checkers::OperationId poll, std::string_view error) {
  recorder.complete_poll(poll, now(), checkers::Outcome::fail, {}, error);
}

void ClientHistory::complete_send(checkers::OperationId send,
                                  const client::ClientResult<client::Acknowledgement>& result) {
  if (result)
    return recorder.complete_send(send, now(), checkers::Outcome::ok,
                                  std::span(&result->offset, 1));
  recorder.complete_send(send, now(), history_outcome(result.error()), {},
                         to_string(result.error()));
}

}  // namespace faultline::harness
