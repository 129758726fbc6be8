// Records what faults have damaged on the disks of a run's servers. Checks that inspect a server
// consult the ledger, so that they do not blame the server for data that its disk has lost.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "base/topic_partition.h"

namespace faultline::harness {

struct DamageLedger {
  /// The ids of the nodes with a damaged log, for each partition.
  std::map<TopicPartition, std::set<std::int32_t>> logs;
  std::set<std::int32_t> quorum;  // The nodes whose quorum files are damaged.
  /// The nodes whose DurableExtents may claim more than their logs contain.
  std::set<std::int32_t> extents;

  bool affected_log(const TopicPartition& partition, std::int32_t node) const {
    const auto found = logs.find(partition);
    return found != logs.end() && found->second.contains(node);
  }
  bool affected_quorum(std::int32_t node) const { return quorum.contains(node); }
};

}  // namespace faultline::harness
