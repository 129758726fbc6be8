// Gathers the findings of a run from its workloads, its monitors and the checker of its history.
#pragma once

#include "harness/run/run.h"

#include <cstdint>
#include <string>
#include "harness/systems/kafka/liveness_failure.h"
#include "harness/systems/kafka/run_state.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"

namespace faultline::harness {

/// How often the logs of the brokers have changed in these ways, for the minimums of [checks].
struct LogChanges {
  std::uint64_t deletions = 0;  // Retention has raised a log start.
  std::uint64_t started_over =
      0;  // A follower has dropped its log, to begin at its leader's start.
  std::uint64_t compactions = 0;
  std::uint64_t disks_freed = 0;  // A full disk has had room again.
};

struct Evidence {
  const ScenarioClients& clients;
  LogChanges changes{};
  /// Why some replicas were out of sync at the deadline. Empty if all were in sync.
  LivenessFailure not_converged{};
  /// Why the surviving majority did not make the expected progress. Empty if it did.
  LivenessFailure core_failure{};
  /// What the cluster had failed to do in time after an episode. Empty if there is nothing.
  LivenessFailure stall{};
  /// Why the quorum can elect no leader, whatever the servers do. Empty if that was not observed.
  std::string lost_quorum{};
  checkers::Sighting proof;  // The period from the start of the workload to the deadline.
  bool set_up = false;       // The topics were created.
  /// The cluster has had no fair chance to catch up: a server did not come back, which has a
  /// finding or an exemption of its own, or the run had already failed.
  bool is_cut_short = false;
};

/// Reports all findings to the run, and moves the history from `state` into the run's result.
void collect_findings(RunState& state, const Evidence& evidence);
/// The part of collect_findings() that reports the unexpected errors.
void report_unexpected_errors(const RunState& state);

}  // namespace faultline::harness
