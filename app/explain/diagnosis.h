// Puts the verdict on a run into the program's own terms.
//
// The verdict depends only on check/. The explanation comes from the network traffic: who fetched,
// sent and committed each wrong record. The variant of the finding is the known mistake of the
// largest group of them (causes.h, cause_groups.h).
#pragma once

#include <span>

#include "app/explain/run_result.h"
#include "harness/run/run.h"

namespace faultline::harness {

/// Reports the findings of the applications. One that follows a failed application passes its
/// failure on, so its output does not count. Also fills in the operations and the counters of the
/// run's result. Returns the same as typed values, without those that only the concluded run has.
AppRunResult report_verdicts(Run& run, std::span<const TracedApp> applications);

}  // namespace faultline::harness
