// Identifies the copy of a partition's log that consumers are reading.
//
// Replicas compact at different times. A consumer that reads the start of one copy and the rest of
// another can get a value from the first, and miss its tombstone, which the second has purged. The
// copy changes with the leader, and when the leader repairs its log from another replica.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "base/topic_partition.h"

namespace faultline::harness {

struct RunningServer;

struct ServedLog {
  std::int32_t leader_epoch = 0;
  std::uint64_t incarnation = 0;  // Of the leader's process.
  std::uint64_t repair_count = 0;

  bool operator==(const ServedLog&) const = default;
};

/// Returns an entry for each server that believes that it leads the partition.
std::vector<ServedLog> served_logs(const TopicPartition& partition,
                                   std::span<const RunningServer> servers);

}  // namespace faultline::harness
