// Holds the replicas that run to what has been committed, while the workload goes on (checkers/invariants/commit_watch.h).
//
// What is committed is known from the watermarks of the replicas and from what producers were told; who must have it, from the
// newest metadata that any process has applied and from what leaders have learned beyond them.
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
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

/// A process of the cluster that runs at this moment.
struct RunningServer {
  std::string name;
  std::uint64_t incarnation = 0;
  Broker* broker = nullptr;
};

/// What the controller has decided, as far as it was seen.
struct DecidedViews {
  std::map<TopicIdPartition, checkers::PartitionView> partitions;
  std::map<std::int32_t, std::int64_t> broker_epochs;
  std::set<std::int32_t> fenced;
  std::set<checkers::Subject> elected_uncleanly;  // partitions that have been, at some time
};

/// Whether no fault takes away what a disk has promised, so that what is committed stays so. A wiped broker of a cluster is a
/// newcomer, which the others know; of a sole broker nothing is left.
bool disks_keep_promises(const Scenario& scenario);
/// The same of the metadata log, which finds out by its checksums what has rotted in it.
bool metadata_keep_promises(const Scenario& scenario);

class CommitMonitor {
 public:
  explicit CommitMonitor(const RunState& state);

  /// Does not suspend.
  std::vector<checkers::Finding> check(std::span<const RunningServer> servers, const DecidedViews& decided);

  struct RunningReplica {
    const RunningServer* server = nullptr;
    std::shared_ptr<Partition> partition;
  };
  /// The same, at one partition, of which `running` are all replicas that run and are not being cut. Does not suspend.
  std::vector<checkers::Finding> check_one(const TopicIdPartition& key, std::span<const RunningReplica> running,
                                           const DecidedViews& decided);

 private:
  static std::map<TopicIdPartition, std::vector<RunningReplica>> replicas_of(std::span<const RunningServer> servers);
  std::vector<checkers::Finding> judge(const checkers::PartitionView& decided, std::span<const RunningReplica> running,
                                       const std::map<std::int32_t, std::int64_t>& broker_epochs, bool with_producers);
  std::vector<checkers::Finding> judge_minimum(const checkers::Subject& subject, std::span<const RunningReplica> running);
  std::int64_t acknowledged_end(const TopicPartition& partition) const;

  const RunState& state_;
  const bool judges_;
  const bool minimum_is_fixed_;  // no administrator changes min.insync.replicas
  checkers::CommitWatch watch_;
  checkers::MinimumWatch minimum_watch_;
  std::uint64_t checks_ = 0;
};

}  // namespace faultline::harness
