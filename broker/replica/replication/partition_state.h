// The metadata of one partition and of the brokers that may hold it. Every rule in this directory
// takes these types as input.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

namespace faultline::replication {

using BrokerId = std::int32_t;
using BrokerIds = std::vector<BrokerId>;

inline constexpr BrokerId no_broker = -1;
/// Old Fetch versions carry no broker epoch. This value makes the leader skip the epoch check.
inline constexpr std::int64_t unknown_broker_epoch = -1;

inline bool contains(const BrokerIds& ids, BrokerId id) {
  return std::find(ids.begin(), ids.end(), id) != ids.end();
}

/// The committed state of a partition. Epochs never decrease. The leader epoch increases with every
/// new leader, and the partition epoch increases with every change.
struct PartitionState {
  BrokerId leader = no_broker;
  std::int32_t leader_epoch = 0;
  std::int32_t partition_epoch = 0;
  BrokerIds replicas;  // The replicas, in order of preference.
  BrokerIds isr;
  /// Whether the leader was elected uncleanly and has not yet reported the end of its recovery.
  bool recovering = false;

  bool operator==(const PartitionState&) const = default;
};

struct BrokerStatus {
  std::int64_t epoch = unknown_broker_epoch;
  bool fenced = true;
  bool shutting_down = false;

  bool operator==(const BrokerStatus&) const = default;
};
using BrokerStatuses = std::map<BrokerId, BrokerStatus>;

/// Returns how many in-sync replicas a partition needs to commit. If the topic's minimum exceeds
/// its number of replicas, all replicas are needed.
/// Leaders (watermark, acks=all) and the controller (eligible leader replicas, KIP-966) use this
/// one definition.
inline std::size_t effective_min_isr(std::int32_t min_insync_replicas, std::size_t replica_count) {
  return std::clamp<std::size_t>(static_cast<std::size_t>(std::max(min_insync_replicas, 1)), 1,
                                 std::max<std::size_t>(replica_count, 1));
}

}  // namespace faultline::replication
