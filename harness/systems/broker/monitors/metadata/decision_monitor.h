// Reads the controller's decisions one by one from the committed entries of the quorum's log, and
// checks that each is allowed (checkers/invariants/decision_watch.h).
//
// The entries are read from the process that has committed the most. If all processes have moved
// unchecked entries into a snapshot, the monitor continues from the newest image. The skipped
// entries are not checked.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "broker/metadata/image.h"
#include "checkers/invariants/decision_watch.h"
#include "harness/systems/broker/broker_state.h"
#include "harness/systems/broker/monitors/logs/commit_monitor.h"

namespace faultline::harness {

/// Converts a partition's record to the form that the checkers use.
checkers::PartitionView view_of(const metadata::ClusterImage& image, const std::string& topic,
                                const metadata::PartitionRecord& record);

/// Names a partition together with its topic id, because a recreated topic keeps its name.
checkers::Subject subject_with_id(const TopicPartition& partition, const Uuid& topic_id);

class DecisionMonitor {
 public:
  explicit DecisionMonitor(BrokerState& state)
      : state_(state), is_enabled_(metadata_keep_promises(state.scenario)) {}

  /// Does not suspend.
  std::vector<checkers::Finding> check(std::span<const RunningServer> servers);
  /// Returns the partitions that have ever had an unclean leader election.
  const std::set<checkers::Subject>& elected_uncleanly() const { return elected_uncleanly_; }
  bool has_gaps() const { return has_gaps_; }

 private:
  void follow_to(const raft::Core& furthest, std::span<const RunningServer> servers);
  void start_over(std::span<const RunningServer> servers);
  void follow(const raft::Entry& entry);
  void take(const metadata::Record& record);
  void check_record(const metadata::PartitionRecord& record);
  void check_registration(const metadata::BrokerRecord& record);
  void check_eligible(const TopicIdPartition& id);
  void check_damage(const RunningServer& server);
  void check_beliefs(const RunningServer& server);
  void add(std::vector<checkers::Finding> findings);

  BrokerState& state_;
  /// Whether the checks apply to this scenario.
  const bool is_enabled_;
  metadata::ClusterImage image_;
  raft::Index last_;  // The last entry that was applied to `image_`.
  bool started_ = false;
  bool has_gaps_ = !is_enabled_;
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
  std::vector<checkers::Finding> findings_;
};

}  // namespace faultline::harness
