// A control run has one harmless event: a delay, which also changes the order of the partitions, a
// redelivery, or an error after which the program repeats its call. A member that it changes, such
// as an age or the number of an attempt, may change under any fault. Pure.
//
// Work that is done again may also be done wrongly, as when a row stays "pending" or a count in
// memory begins anew. So such a run excuses only a number that rises, or one that counts down.
//
// Exactly-once and last-value forbid a redelivery to show. They accept only a delay in which
// nothing was repeated or failed, and only of one instance, whose values no race can change.
#pragma once

#include "app/check/mismatch.h"

namespace faultline::harness {

/// Adds the members that `control` has changed to Expectation::varying. `event` is what it had.
void learn_from_control(const AppTrace& control, Excuse event, Expectation& expectation);

/// Returns nothing unless a control run has changed that member of a changed record in such a way.
std::optional<Excuse> excuse_of_member(const Mismatch& one, const std::string& member,
                                       const Expectation& expectation);

}  // namespace faultline::harness
