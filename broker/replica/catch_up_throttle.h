// CatchUpThrottle: limits the traffic of replicas that are far behind, so that those in sync have enough of the network (KIP-73).
// A broker has one for what it fetches, and one for what it sends as a leader.
//
// A bucket of bytes, filled at a fixed rate. What was copied is taken out after the fact, so that the bucket may go below zero;
// while it is, throttled replicas get no records. In whole numbers: decisions depend on it.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "base/time.h"
#include "base/topic_partition.h"
#include "broker/config/throttled_replicas.h"

namespace faultline {

class CatchUpThrottle {
 public:
  static constexpr std::int64_t no_limit = INT64_MAX;

  /// A throttle that begins with a limit holds for all replicas of broker `self`. Otherwise only for those that topics list.
  CatchUpThrottle(std::int32_t self, std::int64_t bytes_per_second)
      : self_(self), covers_all_(bytes_per_second != no_limit), bytes_per_second_(bytes_per_second) {}

  /// Another rate begins with a full bucket: the debt of a very low one could last for days.
  void set_rate(std::int64_t bytes_per_second);
  /// `replicas` is the value of the topic's setting.
  void add_list(const Uuid& topic, std::string_view replicas);
  void forget_lists() { lists_.clear(); }

  /// When more of the partition may be copied: now or later.
  Time due(const TopicIdPartition& partition, Time now) const;
  void took(const TopicIdPartition& partition, std::int64_t bytes, Time now);

 private:
  bool covers(const TopicIdPartition& partition) const;

  // Constant after construction.
  const std::int32_t self_;
  const bool covers_all_;
  // Volatile.
  std::int64_t bytes_per_second_;
  std::map<Uuid, ThrottledReplicas> lists_;
  Time free_at_{};
};

}  // namespace faultline
