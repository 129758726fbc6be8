// Checks during the workload that running replicas have the committed records
// (checkers/invariants/commit_watch.h).
//
// The replicas' watermarks and the responses to producers determine which records are committed.
// The newest known partition state determines which replicas must have them. That state comes from
// the applied metadata or, if newer, from the partition's leader.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <type_traits>
#include <vector>

#include "broker/server/answers.h"
#include "checkers/invariants/commit_watch.h"
#include "checkers/invariants/minimum_watch.h"
#include "harness/systems/broker/monitors/logs/log_events.h"
#include "harness/systems/broker/monitors/metadata/decision_monitor.h"
#include "harness/systems/broker/monitors/metadata/view_monitor.h"
#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

class CommitMonitor final : public Monitor {
 public:
  CommitMonitor(WatchedCluster& cluster, const ViewMonitor& views, const DecisionMonitor& decisions,
                const LogEvents& events);

  void look(RunningServers servers) override;
  void spot_check(RunningServers servers) override;
  void spot_check_partition(const TopicIdPartition& id,
                            std::span<const RunningReplica> replicas) override;

 private:
  /// What the scenario says about a topic. The broker's own view of that is under test.
  struct Settings {
    bool syncs = false;
    bool allows_unclean_election = false;
    std::size_t minimum = 0;  // The least size of the ISR that may commit.
  };
  struct Watched {
    TopicIdPartition id{};
    const ViewMonitor::Decided* decided = nullptr;
    std::size_t rank = 0;  // The position of `id` among those of all partitions.
    Settings settings{};
    // What clients had been told at the last check.
    std::int64_t acknowledged_end = 0;
    std::int64_t gone_below = 0;
    bool has_changed = false;
    /// Whether it is in `due_`. It stays there until the producers have been compared too.
    bool is_due = false;

    const TopicPartition& name() const { return *decided->view.partition.partition; }
  };
  /// The inputs of the rules that belong to no single partition.
  struct Context {
    std::uint64_t turnover = 0;
    std::vector<bool> registered{};  // For each running broker.
    std::size_t elected_uncleanly = 0;
    bool has_gaps = false;
    bool is_auditing = false;

    bool operator==(const Context&) const = default;
  };

  void note_deletion(const BrokerHost& host, const OffsetAnswered& answer);
  void note_changed(Watched& watched);
  void note_changed(const TopicIdPartition& id);
  void follow_views();
  void follow_context(RunningServers servers);
  void follow_made_topics();
  void follow_clients();
  void read_settings(Watched& watched) const;
  bool is_exempt(const Watched& watched) const;
  bool check_replicas(Watched& watched, std::span<const RunningReplica> running,
                      bool with_producers);
  bool check_minimum(const Watched& watched, std::span<const RunningReplica> running);

  // These members never change.
  const ViewMonitor& views_;
  const DecisionMonitor& decisions_;
  const LogEvents& events_;
  const bool minimum_is_fixed_;  // This is true if no administrator changes min.insync.replicas.
  // These members change, and exist only in memory.
  ReplicaTable::Changes changes_{cluster_.replicas()};
  std::map<TopicIdPartition, Watched> watched_;  // The partitions of `views_` as of `applied_`.
  std::map<TopicPartition, Watched*> by_name_;
  std::vector<Watched*> due_;
  std::int64_t applied_ = -1;
  std::uint64_t removals_ = 0;
  Context context_;
  std::remove_cvref_t<decltype(RunState::made_topics)> made_topics_;  // As last seen.
  /// Like RunState::gone_below, from the moment at which a broker gives that response.
  std::map<TopicIdPartition, std::int64_t> confirmed_starts_;
  checkers::CommitWatch watch_;
  checkers::MinimumWatch minimum_watch_;
  std::vector<checkers::ReplicaMarks> marks_;  // A buffer for the replicas of one partition.
  std::uint64_t looks_ = 0;
};

}  // namespace faultline::harness
