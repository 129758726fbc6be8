// Inspects all processes of a cluster at once, and checks the white-box invariants of replication
// and of the quorum (checkers/invariants/cluster_invariants.h,
// checkers/invariants/quorum_invariants.h).
//
// Ten times a second, and whenever a quorum elects a leader, the monitor checks the leaders and
// their epochs, the committed metadata, and the state of the quorum's nodes. After the last power
// loss, when every log has been read from its disk, it checks that all committed and all
// acknowledged records are on every replica that must have them.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "broker/node/broker.h"
#include "checkers/invariants/cluster_invariants.h"
#include "checkers/invariants/quorum_invariants.h"
#include "harness/systems/broker/broker_state.h"
#include "harness/systems/broker/monitors/logs/commit_monitor.h"
#include "harness/systems/broker/monitors/logs/log_monitor.h"
#include "harness/systems/broker/monitors/metadata/decision_monitor.h"
#include "harness/systems/broker/monitors/metadata/metadata_monitor.h"
#include "harness/systems/kafka/liveness_failure.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/quorum/vote_monitor.h"

namespace faultline::harness {

class ClusterMonitor {
 public:
  explicit ClusterMonitor(BrokerState& state);

  /// Does not suspend.
  void check(std::span<const RunningServer> servers);
  /// Checks the replicas of one partition that has just changed: their logs, and whether they have
  /// the committed records. Does not suspend.
  void check_one(const TopicPartition& partition, std::span<const RunningServer> servers,
                 LogMonitor& logs);
  /// Every step of every quorum node must be passed to this monitor.
  VoteMonitor& votes() { return votes_; }

  /// Records which replicas are in sync, and the committed offsets, before the last power loss.
  void before_power_loss(std::span<const RunningServer> servers);
  /// Checks the recovered logs against the recorded state. Requires: before_power_loss().
  void check_recovered(const LogMonitor::RecoveredLogs& recovered);

  std::uint64_t records_looked_up() const { return records_looked_up_; }

 private:
  struct QuorumMark {
    checkers::QuorumSnapshot snapshot;
    std::int64_t durable_index = 0;
  };

  static void forget_volatile(QuorumMark& mark);
  const metadata::ClusterImage* check_newest(std::span<const RunningServer> servers);
  void check_decisions(std::span<const RunningServer> servers);
  void check_views(const metadata::ClusterImage& image);
  void note(const checkers::PartitionView& view) const;
  void note_standings(const metadata::ClusterImage& image);
  void check_broker(const RunningServer& server);
  void check_roles(Broker& broker);
  bool knows_what_is_committed(const TopicIdPartition& key, std::int32_t node,
                               const Partition& partition) const;
  void check_quorum(std::span<const RunningServer> servers);
  void verify_compacted(const TopicIdPartition& key,
                        const std::map<std::int32_t, LogMonitor::Recovered>& logs,
                        std::vector<checkers::ReplicaSnapshot>& replicas);
  void check_partition(const TopicIdPartition& key, const LogMonitor::RecoveredLogs& recovered);

  BrokerState& state_;
  DecidedViews decided_;                           // The controller's decisions at the last check.
  std::map<std::int32_t, std::string> standings_;  // Each broker's status at the last check.
  std::int64_t applied_ = -1;  // The position of the newest image that was checked.
  /// The high watermarks before the power loss, keyed by partition and node.
  std::map<TopicIdPartition, std::map<std::int32_t, std::int64_t>> watermarks_;
  /// Each quorum node's state at the last check, keyed by name and directory.
  std::map<std::string, QuorumMark> quorum_;
  std::vector<std::int64_t> quorum_positions_;  // The positions of all nodes at the last check.
  // The records acknowledged before the power loss, for partitions whose leader knew what was
  // committed.
  std::map<TopicIdPartition, std::vector<checkers::RecordAt>> acknowledged_;
  CommitMonitor commits_;
  DecisionMonitor decisions_;
  MetadataMonitor metadata_;
  VoteMonitor votes_;
  checkers::ClusterWatch watch_;
  checkers::ElectionWatch elections_;
  std::uint64_t records_looked_up_ = 0;
};

/// Returns the newest committed image, or nullptr if no process is running.
const metadata::ClusterImage* newest_image(std::span<const RunningServer> servers);

/// Returns the ids of the nodes that `target` refers to now. The result may be empty.
std::vector<std::int32_t> ids_of(const Target& target, std::span<const RunningServer> servers,
                                 const DamageLedger& damage);

/// Returns a failure unless every partition has a leader and all its replicas are in sync. Only
/// brokers for which `counts` returns true are considered.
LivenessFailure not_converged(std::span<const TopicPartition> partitions,
                              std::span<const RunningServer> servers,
                              const std::function<bool(std::int32_t broker)>& counts);

/// Returns a failure unless every partition has the requested replication factor and, where
/// expected, its preferred leader. Requires: the partitions have converged.
LivenessFailure not_as_asked(const Scenario& scenario, std::span<const TopicPartition> partitions,
                             std::span<const RunningServer> servers);

}  // namespace faultline::harness
