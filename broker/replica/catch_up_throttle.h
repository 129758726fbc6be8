// CatchUpThrottle limits the traffic of replicas that are far behind, so that in-sync replicas have
// enough bandwidth (KIP-73). A broker has one throttle for the data that it fetches, and another
// for the data that it sends as a leader.
//
// The throttle is a bucket of bytes that fills at a fixed rate. Bytes are taken out after they were
// copied, so the bucket may go below zero. While it is below zero, throttled replicas get no
// records. The arithmetic uses integers, because decisions depend on it.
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

  /// A throttle that is created with a limit applies to all replicas of broker `self`. Otherwise it
  /// applies only to the replicas given to set_list().
  CatchUpThrottle(std::int32_t self, std::int64_t bytes_per_second)
      : self_(self),
        covers_all_(bytes_per_second != no_limit),
        bytes_per_second_(bytes_per_second) {}

  /// A changed rate starts with a full bucket, because the debt from a very low rate could last for
  /// days.
  void set_rate(std::int64_t bytes_per_second);
  /// `replicas` is the topic's list of throttled replicas, as written in its configuration. It
  /// replaces the topic's earlier list.
  void set_list(const Uuid& topic, std::string_view replicas);

  /// Returns the time when more of the partition may be copied, which is `now` or later.
  Time due(const TopicIdPartition& partition, Time now) const;
  /// Charges `bytes` that were just copied, if the partition is throttled.
  void took(const TopicIdPartition& partition, std::int64_t bytes, Time now);

 private:
  bool covers(const TopicIdPartition& partition) const;

  // These members never change.
  const std::int32_t self_;
  const bool covers_all_;
  // These members change, and exist only in memory.
  std::int64_t bytes_per_second_;
  std::map<Uuid, ThrottledReplicas> lists_;
  Time free_at_{};
};

}  // namespace faultline
