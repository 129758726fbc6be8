// Checks a cluster after the last power loss, when every log has been read from its disk. All
// committed and all acknowledged records must be on every replica that has to have them
// (checkers/invariants/cluster_invariants.h).
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "checkers/invariants/cluster_invariants.h"
#include "harness/systems/broker/monitors/logs/recovery_monitor.h"
#include "harness/systems/broker/monitors/metadata/view_monitor.h"
#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

class AuditMonitor final : public Monitor {
 public:
  AuditMonitor(WatchedCluster& cluster, const ViewMonitor& views, const RecoveryMonitor& recoveries)
      : Monitor(cluster), views_(views), recoveries_(recoveries) {}

  void before_power_loss(RunningServers servers) override;
  void after_power_loss() override;

  std::uint64_t records_looked_up() const { return records_looked_up_; }

 private:
  void check_partition(const TopicIdPartition& key, const checkers::PartitionView& view,
                       const RecoveryMonitor::RecoveredByNode& logs);
  void verify_compacted(const TopicIdPartition& key, const checkers::PartitionView& view,
                        const RecoveryMonitor::RecoveredByNode& logs,
                        std::vector<checkers::ReplicaSnapshot>& replicas);

  const ViewMonitor& views_;
  const RecoveryMonitor& recoveries_;
  /// The high watermarks before the power loss, keyed by partition and node.
  std::map<TopicIdPartition, std::map<std::int32_t, std::int64_t>> watermarks_;
  /// The records acknowledged before the power loss, for partitions whose leader knew what was
  /// committed.
  std::map<TopicIdPartition, std::vector<checkers::RecordAt>> acknowledged_;
  std::uint64_t records_looked_up_ = 0;
};

}  // namespace faultline::harness
