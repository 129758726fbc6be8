// What the producers, consumers, groups, pipelines and final reads of one test share: the history,
// its clock, and the way to the brokers. A run of a scenario (RunState) and `faultline verify`
// (Recording) implement it, so both have the same clients.
//
// The state outlives every client. If one is killed in the middle of an operation, the history
// correctly shows that operation without a completion. What only one workload needs belongs to that
// workload (workloads/workload.h).
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/client/config.h"
#include "broker/client/consumer/group_config.h"
#include "broker/client/producer/delivery.h"
#include "broker/client/record.h"
#include "broker/protocol/api.h"
#include "checkers/history.h"
#include "harness/systems/kafka/clients/process_ledger.h"
#include "harness/systems/kafka/clients/record_stamps.h"
#include "harness/systems/kafka/cluster/traits.h"
#include "harness/systems/kafka/spec/spec.h"
#include "harness/systems/kafka/topics/remade_topics.h"
#include "harness/systems/kafka/topics/topic_table.h"
#include "harness/systems/kafka/workloads/group_ledger.h"
#include "runtime/sync.h"

namespace faultline::harness {

/// The records of a poll, in the history's format.
struct PolledRecords {
  std::vector<checkers::LogRecord> records;
  std::vector<checkers::RecordAttributes> attributes;
};

checkers::Outcome history_outcome(const client::ClientResult<>& result);

class WorkloadState {
 public:
  /// Requires: `sampled` outlives this.
  WorkloadState(const Scenario& sampled, RandomSource random, BrokersOf owner);
  virtual ~WorkloadState() = default;

  // --- time ---

  virtual Time now() const = 0;
  virtual Time began() const = 0;  // When the workload began.
  Time since_begin() const { return now() - (began() - Time{}); }
  /// Returns `pause`, or a shorter one if it would go on long after the workload.
  virtual Duration within_workload(Duration pause) const { return pause; }
  /// Returns the request timeout of admin clients and of the harness's built-in clients.
  virtual Duration own_timeout() const = 0;
  /// Returns how long those clients retry a request before they begin again.
  Duration attempt_timeout() const { return own_timeout() * 3 / 2; }

  // --- the brokers ---

  virtual client::ClusterConfig cluster_config(const std::string& client_id,
                                               Duration request_timeout) const = 0;
  /// Like cluster_config(), but for a workload client. The scenario's `like` setting selects the
  /// client's behaviour.
  virtual client::ClusterConfig application_config(const std::string& client_id,
                                                   Duration request_timeout) {
    return cluster_config(client_id, request_timeout);
  }
  /// Returns false if the brokers are known not to have the request.
  virtual bool lists(protocol::ApiKey /*request*/) const { return true; }
  /// Returns whether members fetch the group's offsets before each commit, and not only some.
  virtual bool checks_each_commit() const { return false; }
  /// Returns whether a consumer steps over a record that it cannot read. Otherwise it asks again.
  virtual bool skips_unreadable_records() const { return true; }
  /// Returns the transaction version of one process, or nothing for that of the cluster.
  std::optional<std::int16_t> transaction_version(const Pipeline& pipeline,
                                                  RandomStream random) const;
  /// Returns all partitions of these topics, in order. An empty list selects all topics.
  const std::vector<TopicPartition>& partitions_of(const std::vector<std::string>& names) const {
    return topics.partitions_of(names);
  }

  // --- errors ---

  /// Checks an error that a client got: it is unexpected if no fault could justify it.
  virtual void check_error(const std::string& node, const client::ClientError& error) = 0;
  /// Does the same for a call to a coordinator, and for any call in a transaction.
  virtual void check_coordinator_error(const std::string& node, const client::ClientError& error) {
    check_error(node, error);
  }
  /// Notes an error that a consumer is retrying by itself.
  virtual void note_retry(const std::string& /*node*/, const client::ClientError& /*error*/) {}
  /// `variant` is a stable id for the kind of error (checkers/verdict.h).
  virtual void unexpected_error(const std::string& node, std::string variant, std::string what) = 0;

  // --- the history ---

  virtual checkers::PartitionIndex history_partition(const TopicPartition& partition);
  /// Uses `topic_id` to distinguish a recreated topic from earlier topics with the same name.
  checkers::PartitionIndex history_partition(const TopicPartition& partition, const Uuid& topic_id);
  /// If no client sent the record's payload, it is mapped to a value that the checkers treat as
  /// garbage.
  virtual checkers::LogRecord history_record(const client::ConsumerRecord& record);
  /// Returns the positions to record for a consumer that seeks to `offset`. The consumer does not
  /// know which incarnation of the topic it will read.
  std::vector<checkers::LogRecord> positions_in(const TopicPartition& partition,
                                                std::int64_t offset);
  /// Notes the log to which a record was sent. This matters only if topics can be recreated.
  void note_sent(checkers::PartitionIndex partition, std::int64_t number);
  /// Notes that the record is in that log, and can reach no other.
  void note_settled(std::int64_t number);
  /// Notes that no read has to return the records of a log below `offset`: a consumer came there
  /// from another incarnation of the topic, or they were deleted before their topic.
  void note_entry(checkers::PartitionIndex partition, std::int64_t offset);
  const std::map<checkers::PartitionIndex, std::int64_t>& entries() const { return entered_at_; }
  /// Notes that a record was read from `partition`. Call it before the poll is completed.
  void note_read(checkers::PartitionIndex partition, std::int64_t number);
  /// Allocates a process of the history for `client`. Every start of a client is a new process.
  std::int32_t new_process(const std::string& client);
  /// Names `client` as the sender of the records with this client number (record_number.h).
  void name_sender(std::uint32_t number, const std::string& client);
  /// Returns whether a topic's retention depends on the sizes of records.
  virtual bool needs_sizes() const { return false; }
  /// Returns false if the record at `offset` is known not to have been deleted.
  virtual bool may_be_deleted(const TopicPartition& /*partition*/, std::int64_t /*offset*/) const {
    return true;
  }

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

  /// Returns whether the member has been asked to leave its group and exit.
  bool is_closing(const std::string& node) const;
  /// Like sleep_until(), but also returns when the member is asked to exit. Errors: cancelled.
  Result<> rest_until(const std::string& node, Time end);

  RandomSource client_source(const std::string& node) const {
    return random_.child("client").child(node);
  }

  // These members never change.
  const Scenario& scenario;
  const KafkaSpec& spec;
  const ClusterTraits traits;

  // These members change, and exist only in memory.
  TopicTable topics;
  checkers::HistoryRecorder recorder;
  ProcessLedger processes;
  RecordStamps stamps;
  GroupLedger groups;
  RemadeTopics remade;
  /// Maps the offset of each acknowledged record to the record's number.
  std::map<TopicPartition, std::map<std::int64_t, std::int64_t>> acknowledged;
  /// If this is set, clients finish their current operations and begin no new operations.
  bool stopping = false;
  std::map<std::string, Event> close_requests;  // By node. See is_closing().

 private:
  struct SentTo {
    checkers::PartitionIndex partition;
    bool is_settled = false;
  };

  checkers::PartitionIndex log_of(const TopicPartition& partition, const checkers::Subject& name);

  const RandomSource random_;
  std::int32_t next_process_ = 0;
  std::map<TopicPartition, checkers::PartitionIndex> sole_logs_;  // While no topic is recreated.
  std::map<TopicPartition, std::set<checkers::PartitionIndex>> logs_;  // Of all incarnations.
  std::map<checkers::PartitionIndex, std::int64_t> entered_at_;
  std::map<std::int64_t, SentTo> sent_to_;  // By the record's number.
  /// The records that were sent to one incarnation of a topic but read from another.
  std::set<std::pair<checkers::PartitionIndex, std::int64_t>> strays_;
};

}  // namespace faultline::harness
