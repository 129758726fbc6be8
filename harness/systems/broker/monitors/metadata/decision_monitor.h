// Reads the controller's decisions one by one from the committed entries of the quorum's log, and
// checks that each is allowed (checkers/invariants/decision_watch.h).
//
// The entries are read from the process that has committed the most. If all processes have moved
// unchecked entries into a snapshot, the monitor continues from the newest image. The skipped
// entries are not checked.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "broker/metadata/image.h"
#include "checkers/invariants/decision_watch.h"
#include "harness/systems/broker/monitors/metadata/moved_replicas.h"
#include "harness/systems/broker/monitors/metadata/view_monitor.h"
#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

class DecisionMonitor final : public Monitor {
 public:
  DecisionMonitor(WatchedCluster& cluster, const ViewMonitor& views, MovedReplicas& moved);

  void look(RunningServers servers) override;
  void spot_check(RunningServers servers) override;

  /// Returns the partitions that have ever had an unclean leader election.
  const std::set<checkers::Subject>& elected_uncleanly() const { return elected_uncleanly_; }
  /// Returns whether a snapshot has hidden decisions, and so maybe such an election.
  bool has_gaps() const { return has_gaps_; }

 private:
  void follow_to(const raft::Core& furthest, RunningServers servers);
  void start_over(RunningServers servers);
  void follow(const raft::Entry& entry);
  void take(const metadata::Record& record);
  void check_record(const metadata::PartitionRecord& record);
  void check_registration(const metadata::BrokerRecord& record);
  void check_eligible(const TopicIdPartition& id);
  void check_damage(const RunningServer& server);
  void check_belief(std::int32_t node, const Partition& partition);

  const ViewMonitor& views_;
  MovedReplicas& moved_;
  /// Whether the checks apply to this scenario.
  ReplicaTable::Changes changes_{cluster_.replicas()};
  std::int64_t views_as_of_ = -1;  // ViewMonitor::applied() at the last look.
  metadata::ClusterImage image_;
  raft::Index last_;  // The last entry that was applied to `image_`.
  bool started_ = false;
  bool has_gaps_ = false;
  checkers::DecisionWatch watch_;
  checkers::DecisionWatch::Brokers brokers_;  // The current state of the brokers.
  /// The state of the brokers before the current entry.
  checkers::DecisionWatch::Brokers brokers_before_;
  std::vector<std::int32_t> registered_;  // The brokers that registered in the current entry.
  // The state of a broker's partitions when it registered. It is kept until the broker has learned
  // its epoch, and is then checked against the broker's damaged logs.
  struct Registered {
    std::int64_t broker_epoch = -1;
    std::map<TopicIdPartition, checkers::PartitionView> partitions;
  };
  std::map<std::int32_t, Registered> to_be_asked_;
  /// The last partition epoch that was checked, for each leader and partition.
  std::map<std::pair<std::int32_t, TopicIdPartition>, std::int32_t> believed_;
  std::set<checkers::Subject> elected_uncleanly_;
  std::set<TopicIdPartition> with_elr_;
  /// The ISR members that leaders have proposed. Each entry holds the partition, its partition
  /// epoch, and the member's broker epoch.
  std::set<std::tuple<TopicPartition, std::int64_t, std::int64_t>> vouched_for_;
};

}  // namespace faultline::harness
