// ConsumerClient is what one process of a [[consumer]] can do, with the history of it. When it does
// so is decided by its table's rate (consumer_load.h), or by steps (steps/consumer_steps.h).
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/client/consumer/consumer.h"
#include "harness/systems/kafka/clients/workload_state.h"

namespace faultline::harness {

class ConsumerClient {
 public:
  /// Assigns the partitions. `name` distinguishes two consumers on the same node.
  ConsumerClient(Env& env, WorkloadState& state, const Consumer& spec, std::string node,
                 std::vector<TopicPartition> partitions, std::string_view name = "consumer");

  const std::vector<TopicPartition>& partitions() const { return partitions_; }
  /// For the calls that the history does not record.
  client::Consumer& client() { return consumer_; }

  /// Suspends for at most `wait`, and recovers from the errors of partitions. Errors: cancelled.
  client::ClientResult<client::Polled> poll(Duration wait);
  /// Requires: the partition is one of partitions().
  void seek(const TopicPartition& partition, std::int64_t offset);

 private:
  bool reads_committed() const { return isolation_ == Isolation::read_committed; }
  client::ConsumerConfig config() const;
  void assign();
  void record_resolved_positions(const std::vector<client::ConsumerRecord>& records);
  bool has_changed_logs(const std::vector<client::ConsumerRecord>& records);
  void check_resumption(const std::vector<client::ConsumerRecord>& records);
  void recover(const client::PartitionError& failed);
  void seek(const TopicPartition& partition, client::Position position, std::int64_t offset);

  // These members never change.
  WorkloadState& state_;
  const Consumer& spec_;
  const std::string node_;
  const std::int32_t process_;
  const Isolation isolation_;
  const std::vector<TopicPartition> partitions_;
  // These members change, and exist only in memory.
  client::Consumer consumer_;
  // The topic id of the last record read from each partition.
  std::map<TopicPartition, Uuid> read_from_;
  std::set<TopicPartition> unresolved_;  // Their positions are still "earliest" or "latest".
  // The offsets of the seeks that have not yet been followed by a record.
  std::map<TopicPartition, std::int64_t> resumes_at_;
};

}  // namespace faultline::harness
