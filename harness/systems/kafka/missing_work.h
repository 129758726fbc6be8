// The findings about what a run has not achieved: progress that the healed cluster has to make
// (no-progress), and work that the scenario requires of the run (vacuous).
#pragma once

#include "harness/systems/kafka/findings.h"

namespace faultline::harness {

void report_missing_progress(const RunState& state, const Evidence& evidence);

/// Reports a set-up that was refused, and a workload that moved no record.
void report_idle_run(const RunState& state, const Evidence& evidence);

/// Reports each minimum of [checks] and [liveness] that was not reached. Requires: the run's result
/// has its verdict on the history.
void report_minimums(const RunState& state, const Evidence& evidence);

}  // namespace faultline::harness
