// The final checks run when all clients have finished. They query the brokers about each partition,
// and compare the responses with a full read. They cover lookups by timestamp, the end offsets of
// leader epochs, reads from followers, and deleted records that reappear.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/client/cluster.h"
#include "broker/client/offsets.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

class FinalChecks {
 public:
  FinalChecks(Env& env, RunState& state);

  /// Requires: `records` are all records of the partition, and no producer writes to it any more.
  /// Returns: an error if a query got no usable response. The caller must then read the partition
  /// and call this again. Suspends.
  client::ClientResult<> ask(const TopicPartition& partition,
                             const std::vector<client::ConsumerRecord>& records);

 private:
  using Records = std::vector<client::ConsumerRecord>;

  client::ClientResult<> doubt(std::string_view anomaly, const TopicPartition& partition,
                               const checkers::Sentence& what);
  client::ClientResult<> ask_by_time(const TopicPartition& partition, const Records& records);
  client::ClientResult<> ask_for_epochs(const TopicPartition& partition, const Records& records);
  void read_from_followers(const TopicPartition& partition, const Records& records);
  client::ClientResult<client::FoundOffset> look_up(const TopicPartition& partition,
                                                    std::int64_t timestamp);
  void add(std::string_view anomaly, const TopicPartition& partition,
           const checkers::Sentence& what);
  Time soon() const;

  Env& env_;
  RunState& state_;
  client::Cluster cluster_;
  /// The time of the first mismatch for each (partition, anomaly).
  std::map<std::pair<TopicPartition, std::string_view>, Time> doubted_;
};

}  // namespace faultline::harness
