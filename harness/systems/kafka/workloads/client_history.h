// ClientHistory translates the results of our Kafka clients into operations of a history. Simulated
// runs (RunState) and `faultline verify` (Recording) share it, so both record by the same rules.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "broker/client/consumer/group_config.h"
#include "broker/client/producer/delivery.h"
#include "broker/client/record.h"
#include "checkers/history.h"

namespace faultline::harness {

/// The records of a poll, in the history's format.
struct PolledRecords {
  std::vector<checkers::LogRecord> records;
  std::vector<checkers::RecordAttributes> attributes;
};

checkers::Outcome history_outcome(const client::ClientResult<>& result);

class ClientHistory {
 public:
  virtual ~ClientHistory() = default;
  virtual Time now() const = 0;
  virtual checkers::PartitionIndex history_partition(const TopicPartition& partition) = 0;
  /// If no client sent the record's payload, it is mapped to a value that the checkers treat as
  /// garbage.
  virtual checkers::LogRecord history_record(const client::ConsumerRecord& record) = 0;

  /// Returns `earlier`, followed by `records` in the history's format.
  PolledRecords polled(std::span<const client::ConsumerRecord> records, PolledRecords earlier = {});
  /// Lists the partitions with their offsets. A partition that is not in `offsets` gets no_offset.
  std::vector<checkers::LogRecord> listed(const client::PartitionSet& partitions,
                                          const client::Offsets& offsets = {});

  /// Records an assign, a seek or a subscribe that takes no time.
  checkers::OperationId record_positioning(checkers::OperationKind kind, std::int32_t process,
                                           std::span<const checkers::LogRecord> partitions);
  /// Begins a poll that reads the whole partition.
  checkers::OperationId invoke_final_read(std::int32_t process, const TopicPartition& partition);
  void complete_poll(checkers::OperationId poll, const PolledRecords& given,
                     std::string_view error = {});
  void fail_poll(checkers::OperationId poll, std::string_view error);
  /// Requires: the send has one record.
  void complete_send(checkers::OperationId send,
                     const client::ClientResult<client::Acknowledgement>& result);

  checkers::HistoryRecorder recorder;
};

}  // namespace faultline::harness
