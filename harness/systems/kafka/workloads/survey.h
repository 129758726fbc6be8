// The survey: when all clients have finished, brokers are asked about each partition, and their answers are held against what a
// reader of everything has found: the first record since a time, where leader epochs end, what followers give to read, and that
// nothing deleted is back.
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

class Survey {
 public:
  Survey(Env& env, RunState& state);

  /// Requires: `records` are all there are in the partition, and no producer writes to it any more.
  /// Returns: an error if not everything was answered; it is to be read and asked again then. Suspends.
  client::ClientResult<> ask(const TopicPartition& partition, const std::vector<client::ConsumerRecord>& records);

 private:
  using Records = std::vector<client::ConsumerRecord>;

  client::ClientResult<> doubt(std::string_view anomaly, const TopicPartition& partition, const checkers::Sentence& what);
  client::ClientResult<> ask_by_time(const TopicPartition& partition, const Records& records);
  client::ClientResult<> ask_for_epochs(const TopicPartition& partition, const Records& records);
  void read_from_followers(const TopicPartition& partition, const Records& records);
  client::ClientResult<client::FoundOffset> look_up(const TopicPartition& partition, std::int64_t timestamp);
  void add(std::string_view anomaly, const TopicPartition& partition, const checkers::Sentence& what);
  Time soon() const;

  Env& env_;
  RunState& state_;
  client::Cluster cluster_;
  std::map<std::pair<TopicPartition, std::string_view>, Time> doubted_;  // since when an answer has been wrong
};

}  // namespace faultline::harness
