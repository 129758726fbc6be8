// A control run has one harmless event: a delay, which also changes the order of the partitions, or
// a redelivery. A member that it changes, such as an age or the number of an attempt, may change
// under any fault. Pure.
//
// Exactly-once and last-value forbid a redelivery to show. They accept only a delay in which
// nothing was repeated or failed, and only of one instance, whose values no race can change.
#pragma once

#include "harness/app/check/mismatch.h"

namespace faultline::harness {

/// Adds the members that `control` has changed to Expectation::varying. `event` is what it had.
void learn_from_control(const AppTrace& control, Excuse event, Expectation& expectation);

}  // namespace faultline::harness
