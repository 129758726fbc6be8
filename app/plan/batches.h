// Packs planned runs into batches, in which each fault has a turn (trace/turn.h). A batch pays only
// once for the servers, the program's start and the settle time. Pure.
//
// The batches depend only on the plan and the baseline, so they are the same for any number of
// workers.
#pragma once

#include "app/plan/fault_plan.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

struct BatchedRun {
  std::uint64_t number = 0;  // An index into FaultPlan::runs.
  std::int64_t turn = 0;
  std::int64_t occurrence = 1;  // See FaultSpec.

  bool operator==(const BatchedRun&) const = default;
};

struct Batch {
  std::vector<BatchedRun> runs;  // In the order of their turns.
  std::uint64_t seed = baseline_seed;
};

/// Returns whether a fault of the run kills or stops the program.
bool ends_process(const PlannedRun& run);
/// Returns false if the run needs input, topics or a moment of its own.
bool suits_batch(const PlannedRun& run, TraceView<const InputTrace, const WireTrace> baseline);

/// Returns batches of at least two runs, which hold most of `numbers`. `in_turns` is the baseline
/// of with_turns(). Requires: each of those runs suits_batch().
std::vector<Batch> plan_batches(const FaultPlan& plan, std::span<const std::uint64_t> numbers,
                                const AppTrace& in_turns);

Scenario with_turns(Scenario scenario);
/// Returns the scenario of the batch, with the duration of its faults only.
Scenario scenario_of(const Batch& batch, const FaultPlan& plan);

}  // namespace faultline::harness
