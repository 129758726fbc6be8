// The last client of a test. It writes one more record to a partition with acks=all, and then reads
// the partition from its beginning through that record.
//
// The write proves that the read has reached the true end. Otherwise records could be hidden by a
// deposed leader, a lagging high watermark or an open transaction. The checkers would then report
// them as lost, or would not look for them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "broker/client/consumer/consumer.h"
#include "broker/client/producer/producer.h"
#include "harness/systems/kafka/clients/workload_state.h"

namespace faultline::harness {

class FinalReader {
 public:
  /// `number` distinguishes the client's records from the producers' records. The reason why an
  /// attempt has failed goes to `last_error`.
  FinalReader(Env& env, WorkloadState& state, const std::string& client, std::uint32_t number,
              const client::ClusterConfig& cluster, std::string& last_error);
  virtual ~FinalReader() = default;

  /// Suspends for one attempt, and returns whether it has succeeded. Several fibers may write.
  bool write(const TopicPartition& partition);
  /// Makes one attempt as write() does. It is a single poll in the history, during which the end
  /// offset is determined. Requires: a write to the partition has succeeded.
  bool read(const TopicPartition& partition);

 protected:
  /// Records the error and returns false, so that callers can write `return failed(error)`.
  bool failed(const client::ClientError& error);

  /// Returns how long the reader's own long polls can delay its next records.
  Duration fetch_wait() const;
  /// Returns whether the cluster is known to be healed. An end that stays below the client's own
  /// record then shows a loss, and no longer a deposed leader.
  virtual bool is_healed() const { return false; }
  // These are called during a read, in this order. An error makes the attempt fail.
  virtual void on_end_known(const TopicPartition& /*partition*/) {}
  virtual void on_records(std::vector<client::ConsumerRecord> /*records*/) {}
  virtual client::ClientResult<> on_end_reached(const TopicPartition& /*partition*/) { return {}; }
  /// This is not called if the read has stepped over damaged records.
  virtual client::ClientResult<> on_whole_read(const TopicPartition& /*partition*/) { return {}; }

  Env& env_;

 private:
  client::ClientResult<std::int64_t> end_of(const TopicPartition& partition);
  client::ClientResult<std::int64_t> held_back_at(const TopicPartition& partition,
                                                  std::int64_t last_stable) const;

  // These members never change.
  WorkloadState& state_;
  const std::uint32_t number_;
  const std::int32_t process_;
  std::string& last_error_;
  // These members change, and exist only in memory.
  client::Consumer consumer_;
  client::Producer producer_;
  std::int32_t reading_process_ = process_;
  std::uint32_t sent_ = 0;
  // The offset of the record that this client wrote to each partition.
  std::map<TopicPartition, std::int64_t> written_;
};

}  // namespace faultline::harness
