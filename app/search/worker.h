// What a worker process of the search does with a planned run or a batch of them.
//
// It takes three shortcuts: batches (plan/batches.h), coalesced timers (check/coalescing.h), and
// shared restarts (MachineOptions). Only a run that passes may rest on them. After a failure the
// worker repeats the fault alone and without the other two, and that run is reported. If it passes,
// the batch is repeated without them. If that passes too, the result is inconclusive.
#pragma once

#include "app/plan/batches.h"
#include "app/search/runner.h"
#include "app/search/triage.h"

namespace faultline::harness {

struct WorkerOptions {
  bool coalesces_timers = false;
  bool shares_restarts = false;
  bool stops_at_failure = true;  // Otherwise the other runs of its batch are still made.
  /// Makes the run. `number` is that of its first planned run.
  std::function<CheckedRun(const Scenario& scenario, std::uint64_t seed, std::uint64_t number)> run;
  /// Does what check_repetition() does.
  std::function<void(const Scenario& scenario, std::uint64_t seed, std::uint64_t number,
                     AppRunResult& result)>
      repeat;
  /// Receives results as soon as they are known. Later ones for the same number replace them.
  std::function<void(const WorkerMessage& message)> send;

  KnownFailures known{};
  /// Makes the further runs of a triage. Null if runs cannot be replayed.
  const SearchRunner* replays = nullptr;
};

/// Makes the runs of `batch` with their sequels. The numbers are indices into `runs`, which begins
/// like the plan's. A batch of one run is made without turns.
void make_runs(Batch batch, std::span<const PlannedRun> runs, const FaultPlan& plan,
               const WorkerOptions& options);

/// Returns the scenario in which the runs of `batch` are made together.
Scenario scenario_of_batch(const Batch& batch, const FaultPlan& plan);

}  // namespace faultline::harness
