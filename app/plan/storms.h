// A storm is a run in which input flows while many faults overlap. Nothing waits for a recovery, so
// faults also hit the code that recovers from earlier ones. Pure.
//
// The faults come from the rows and columns of the matrix (matrix.h). Each storm leaves some of
// both out, because one fault often cures what another has damaged (Groce et al., "Swarm Testing",
// ISSTA 2012).
#pragma once

#include "app/plan/fault_plan.h"

namespace faultline::harness {

/// Returns how many storms a search without a budget makes. Requires: the plan is not a shard.
std::uint64_t storm_count(const FaultPlan& plan);

/// Returns the storm with this number. It has no faults if none applies to the program. Shards get
/// different storms for the same number.
PlannedRun storm_of(const FaultPlan& plan, std::span<const MatrixRow> provoked,
                    std::uint64_t number);

}  // namespace faultline::harness
