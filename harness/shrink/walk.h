// The steps of a random walk among schedules of faults, for failures that are too rare for delta debugging.
//
// Such a failure fits one seed so closely that no fault can go. The walk changes the schedule a little, runs it with a new seed,
// and stays there only if it fails. It is thus drawn to schedules that fail often, and those can lose a fault.
#pragma once

#include "base/random.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// `scenario` with faults at other instants, or exchanged for others of their kind from `first`, and often with fewer. No fault
/// is harsher than those of `first`, and the workload is not longer. Requires: both were drawn; `scenario` has three faults or
/// more.
harness::Scenario wandered(harness::Scenario scenario, const harness::Scenario& first, RandomStream& random);

}  // namespace faultline::harness
