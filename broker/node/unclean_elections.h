// The unclean elections that this node has seen lately. The metadata show one only for a moment, so
// `faultline health` asks the brokers.
#pragma once

#include <map>

#include "base/time.h"
#include "base/topic_partition.h"

namespace faultline {

class UncleanElections {
 public:
  /// How long an election is reported. The alert in packaging/prometheus has the same window.
  static constexpr Duration window = 5min;

  void add(const TopicPartition& partition, Time now) {
    constexpr std::size_t partitions_max = 1000;
    forget_old(now);
    if (times_.size() < partitions_max || times_.contains(partition)) times_[partition] = now;
  }

  /// Returns the time of each partition's last one.
  const std::map<TopicPartition, Time>& recent(Time now) {
    forget_old(now);
    return times_;
  }

 private:
  void forget_old(Time now) {
    std::erase_if(times_, [&](const auto& one) { return now - one.second > window; });
  }

  std::map<TopicPartition, Time> times_;
};

}  // namespace faultline
