// AbstractStates tells a hunt which states a cluster is in.
//
// An abstract state omits names and numbers, and keeps only relations, such as whether a replica is
// ahead of its leader or a voter is in an older term. Otherwise every run would seem to reach new
// states.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/systems/broker/monitors/changed_partitions.h"
#include "harness/systems/broker/monitors/watched_cluster.h"

namespace faultline::harness {

class AbstractStates {
 public:
  explicit AbstractStates(WatchedCluster& cluster);

  /// Notes a state that a group, a transaction or a share-partition has been in.
  void note(std::uint64_t state) { noted_.insert(state); }
  /// Returns the state of the quorum, the different states of the scenario's partitions, and all
  /// noted states. Requires: the world has not run since the last tick.
  std::vector<std::uint64_t> now();

 private:
  void follow_partitions(RunningServers servers);

  WatchedCluster& cluster_;
  std::set<std::string> topics_;  // Those of the scenario.
  ChangedPartitions changes_{cluster_};
  std::map<TopicIdPartition, std::uint64_t> of_partitions_;
  std::map<std::uint64_t, std::size_t> partitions_in_;  // How many are in each state, if any is.
  std::set<std::uint64_t> noted_;
};

}  // namespace faultline::harness
