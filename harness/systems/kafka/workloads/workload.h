// A Workload is one kind of client of a run, with everything that concerns only this kind: its
// nodes, its state, what the cluster promises to it, its findings and its metrics.
//
// To add one, write a file with its class and make_NAME_workload(), and add NAME to
// workload_list.h.
// Each workload exists in every run, also if the scenario has no table for it, because it may have
// to report that a minimum was not reached.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "base/topic_partition.h"
#include "checkers/clients/run_history.h"
#include "checkers/log/check_log.h"
#include "harness/systems/kafka/liveness_failure.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

class NeededRequests;
class OmissionList;
class RecentWork;
class ScenarioClients;
class RetryingAdmin;
class StepPerformer;
struct StepKind;

/// A run is vacuous unless something has happened often enough.
struct Minimum {
  std::string_view what;  // It begins a sentence: "offsets were committed".
  std::uint64_t times = 0;
  std::int64_t required = 0;
};

/// Producers and pipelines both count towards this one.
inline constexpr std::string_view transactions_minimum = "transactions were committed";

/// All functions are optional. They are called in this order, and none suspends or runs the world
/// unless it says so.
class Workload {
 public:
  /// The constructor of a workload adds its nodes (ScenarioClients::add_client()).
  explicit Workload(ScenarioClients& clients);
  Workload(const Workload&) = delete;
  Workload& operator=(const Workload&) = delete;
  virtual ~Workload() = default;

  // --- before the first fault ---

  /// May run the world, once the brokers are ready. Returns false if the workload cannot begin.
  virtual bool await_set_up() { return true; }
  /// Makes what the clients need beside the topics. It runs on the node that has made those, and
  /// again if the cluster is lost. Suspends. Returns false if a request has failed for good.
  virtual bool set_up(RetryingAdmin& /*admin*/) { return true; }
  /// Names the requests that its clients cannot do without.
  virtual void name_requests(NeededRequests& /*needed*/) const {}

  // --- during the faults ---

  /// Starts its nodes, except the clients of the topology, which the harness starts.
  virtual void start() {}
  /// Returns true after it has run the world for as long as the workload phase is to last.
  virtual bool drive() { return false; }
  /// Returns what performs the steps of this kind, if they are its own.
  virtual StepPerformer* performer_of(const StepKind& /*kind*/) { return nullptr; }
  /// Returns whether its clients have recovered from an episode of faults.
  virtual bool has_recovered(const RecentWork& /*work*/) const { return true; }
  /// A fault is about to end the process of any node.
  virtual void before_end(const std::string& /*node*/) {}
  virtual void on_pause(const std::string& /*node*/, bool /*is_paused*/) {}
  virtual void before_new_partition(const TopicPartition& /*partition*/) {}
  /// A sole broker has lost its disk, and starts again after `delay`.
  virtual void on_lost_cluster(Duration /*delay*/) {}

  // --- after the healing ---

  /// WorkloadState::stopping has just been set.
  virtual void stop() {}
  /// A workload that goes on after the final reads starts and finishes after all others.
  virtual bool outlasts_final_reads() const { return false; }
  /// May run the world. The clients have ended, unless the run is broken and no longer waits for
  /// them. Returns: the deadline for what follows, or nothing if it did not finish in time.
  virtual std::optional<Time> finish(Time deadline) { return deadline; }

  // --- the check ---

  /// Adds what the cluster promises to its clients. It is also called after each episode.
  virtual void promise(checkers::LogPromises& /*promises*/) const {}
  /// The history is now in the run's result, and is checked next. Adds the operations that the
  /// workload has kept apart, and the guarantees that depend on how the run has ended.
  virtual void complete_history(checkers::Guarantees& /*guarantees*/) {}
  /// The result has its verdict on the history from here on.
  virtual void add_metrics(RunResult& /*result*/) const {}
  /// Returns what the healed cluster has failed to do for it.
  virtual LivenessFailure missing_progress() const { return {}; }
  /// Reports its findings, and what the scenario states and it did not do. This is not called if
  /// the set-up has failed.
  virtual void check(OmissionList& /*omissions*/) {}
  /// The counts of several workloads with the same `what` are added up.
  virtual std::vector<Minimum> minimums() const { return {}; }

 protected:
  ScenarioClients& clients_;
  RunState& state_;
};

}  // namespace faultline::harness
