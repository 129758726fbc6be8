// The steps of a random walk among schedules of faults, for failures that are too rare for delta
// debugging.
//
// Such a failure depends so closely on one seed that no fault can be removed. The walk changes the
// schedule a little, runs it with a new seed, and keeps the change only if the run fails. The walk
// thus moves towards schedules that fail often, and faults can be removed from those schedules.
#pragma once

#include "base/random.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// Returns `scenario` with faults moved to other times or replaced by faults of the same kind from
/// `first`, and often with fewer faults. No fault is harsher than the faults of `first`, and the
/// workload is not longer. Requires: both scenarios were sampled; `scenario` has at least three
/// faults.
harness::Scenario wandered(harness::Scenario scenario, const harness::Scenario& first,
                           RandomStream& random);

}  // namespace faultline::harness
