// The runs that the result of one run calls for at once: a kill after a premature commit, a longer
// fault for a program that still retries, and changes during a restore. The same worker makes them,
// and --runs counts them as a part of the first run. Pure.
#pragma once

#include <span>

#include "app/explain/run_result.h"
#include "app/plan/explorer.h"

namespace faultline::harness {

/// Returns whether the run passed without injecting all its faults. This happens if the program
/// never sends the request that triggers a fault.
bool has_missed(const PlannedRun& planned, const AppRunResult& run);

/// Returns whether the run's only fault has held the program up as the extension requires.
bool was_held_up(const PlannedRun& planned, const AppRunResult& run, const Extension& extension);

/// Returns whether a sequel needs a time from the run, so that the run must be exact.
bool has_timed_sequel(const PlannedRun& planned, const AppRunResult& run);

/// Returns a view of `run`.
RunLesson lesson_of(const AppRunResult& run);

/// Returns `planned` and its sequels. `results[i]` belongs to the run with index i, and a
/// further result can only add runs at the end.
std::vector<PlannedRun> with_sequels(const PlannedRun& planned,
                                     std::span<const AppRunResult> results, const FaultPlan& plan);

}  // namespace faultline::harness
