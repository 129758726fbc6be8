// Checks during the workload that running replicas have the committed records
// (checkers/invariants/commit_watch.h).
//
// The replicas' watermarks and the responses to producers determine which records are committed.
// The newest known partition state determines which replicas must have them. That state comes from
// the applied metadata or, if newer, from the partition's leader.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "broker/node/broker.h"
#include "checkers/invariants/commit_watch.h"
#include "checkers/invariants/minimum_watch.h"
#include "harness/systems/broker/broker_state.h"
#include "harness/systems/kafka/spec/targets.h"

namespace faultline::harness {

/// A process of the cluster that runs at this moment.
struct RunningServer {
  std::string name;
  std::uint64_t incarnation = 0;
  Broker* broker = nullptr;
};

/// The controller's decisions that have been observed so far.
struct DecidedViews {
  std::map<TopicIdPartition, checkers::PartitionView> partitions;
  std::map<std::int32_t, std::int64_t> broker_epochs;
  std::set<std::int32_t> fenced;
  /// The partitions that have ever had an unclean election.
  std::set<checkers::Subject> elected_uncleanly;
  bool has_gaps = false;  // Whether a snapshot has hidden decisions, and so maybe such an election.
};

// These exemptions apply to several monitors, and count how often they are taken.
bool is_being_cut(const BrokerState& state, const Partition& partition);
bool is_unsynced(const BrokerState& state, const std::string& topic);

class CommitMonitor {
 public:
  explicit CommitMonitor(const BrokerState& state);

  /// Does not suspend.
  std::vector<checkers::Finding> check(std::span<const RunningServer> servers,
                                       const DecidedViews& decided);

  struct RunningReplica {
    const RunningServer* server = nullptr;
    std::shared_ptr<Partition> partition;
  };
  /// Like check(), for one partition. `running` holds all of its replicas that are running and are
  /// not being truncated. Does not suspend.
  std::vector<checkers::Finding> check_one(const TopicIdPartition& key,
                                           std::span<const RunningReplica> running,
                                           const DecidedViews& decided);

 private:
  std::map<TopicIdPartition, std::vector<RunningReplica>> replicas_of(
      std::span<const RunningServer> servers) const;
  std::vector<checkers::Finding> check_view(const TopicIdPartition& key,
                                            std::span<const RunningReplica> running,
                                            const DecidedViews& decided, bool with_producers);
  std::vector<checkers::Finding> check_minimum(const checkers::Subject& watched,
                                               std::span<const RunningReplica> running);
  std::int64_t acknowledged_end(const TopicPartition& partition) const;

  const BrokerState& state_;
  const bool minimum_is_fixed_;  // This is true if no administrator changes min.insync.replicas.
  checkers::CommitWatch watch_;
  checkers::MinimumWatch minimum_watch_;
  std::uint64_t checks_ = 0;
};

}  // namespace faultline::harness
