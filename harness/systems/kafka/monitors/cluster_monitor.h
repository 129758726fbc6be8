// Looks at a cluster from the inside, all its processes at once, and holds it to the white-box invariants of replication and of
// the quorum (checkers/invariants/cluster_invariants.h, checkers/invariants/quorum_invariants.h).
//
// Ten times a second, and whenever a quorum elects a leader: who leads what in which epoch, what the committed metadata say, what
// the quorum's nodes hold. After the last power loss, when every log has been read from its disk: is everything committed and
// everything acknowledged on all replicas that count?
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
#include "harness/systems/kafka/monitors/commit_monitor.h"
#include "harness/systems/kafka/monitors/decision_monitor.h"
#include "harness/systems/kafka/monitors/log_monitor.h"
#include "harness/systems/kafka/monitors/metadata_monitor.h"
#include "harness/systems/kafka/run_state.h"
#include "harness/systems/kafka/shortfall.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/quorum/vote_monitor.h"

namespace faultline::harness {

class ClusterMonitor {
 public:
  explicit ClusterMonitor(RunState& state);

  /// Does not suspend.
  void check(std::span<const RunningServer> servers);
  /// Looks at the replicas of one partition, of which something has just moved: at their logs, and whether they have what is
  /// committed. Does not suspend.
  void check_one(const TopicPartition& partition, std::span<const RunningServer> servers, LogMonitor& logs);
  /// Every step of every node of the quorum is to be shown to it.
  VoteMonitor& votes() { return votes_; }

  /// Takes down what counts before the last power loss: who is in sync, and up to where is committed.
  void before_power_loss(std::span<const RunningServer> servers);
  /// Judges what the recovered logs hold by that. Requires: before_power_loss().
  void judge_recovered(const LogMonitor::RecoveredLogs& recovered);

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
  bool knows_what_is_committed(const TopicIdPartition& key, std::int32_t node, const Partition& partition) const;
  void check_quorum(std::span<const RunningServer> servers);
  void judge_compacted(const TopicIdPartition& key, const std::map<std::int32_t, LogMonitor::Recovered>& logs,
                       std::vector<checkers::ReplicaSnapshot>& replicas);
  void judge_partition(const TopicIdPartition& key, const LogMonitor::RecoveredLogs& recovered);

  RunState& state_;
  DecidedViews decided_;                                                         // as last seen
  std::map<std::int32_t, std::string> standings_;                                // of brokers, as last seen
  std::int64_t applied_ = -1;                                                    // by the newest image that was looked at
  std::map<TopicIdPartition, std::map<std::int32_t, std::int64_t>> watermarks_;  // before the power loss, by node
  std::map<std::string, QuorumMark> quorum_;                                     // as last seen, by name and directory
  std::vector<std::int64_t> quorum_positions_;                                   // of all nodes, as last seen
  // Before the power loss, where a leader knew what was committed.
  std::map<TopicIdPartition, std::vector<checkers::RecordAt>> acknowledged_;
  CommitMonitor commits_;
  DecisionMonitor decisions_;
  MetadataMonitor metadata_;
  VoteMonitor votes_;
  checkers::ClusterWatch watch_;
  checkers::ElectionWatch elections_;
  std::uint64_t records_looked_up_ = 0;
};

/// The newest of the committed images; nullptr if no process runs.
const metadata::ClusterImage* newest_image(std::span<const RunningServer> servers);

/// The nodes that a target means now, by their ids; it may be none.
std::vector<std::int32_t> ids_of(const Target& target, std::span<const RunningServer> servers, const DamageLedger& damage);

/// What still keeps those replicas of the partitions that count from being all in sync, in a sentence; empty if nothing does.
Shortfall not_converged(std::span<const TopicPartition> partitions, std::span<const RunningServer> servers,
                        const std::function<bool(std::int32_t broker)>& counts);

/// Of partitions that have converged: whether one is not yet what was asked for, in a sentence: with all of its replicas, and led
/// by the first.
Shortfall not_as_asked(const Scenario& scenario, std::span<const TopicPartition> partitions,
                       std::span<const RunningServer> servers);

}  // namespace faultline::harness
