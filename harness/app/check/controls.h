// A control run has one harmless event: a delay, which also changes the order of the partitions, or
// a redelivery. A member that it changes, such as an age or the number of an attempt, may change
// under any fault. Pure.
//
// Exactly-once and last-value forbid a redelivery to show. They accept only a delay in which
// nothing was repeated or failed, and only of one instance, whose values no race can change.
#pragma once

#include "harness/app/check/mismatch.h"

namespace faultline::harness {

class ControlRuns {
 public:
  /// Requires: the argument outlives this object.
  explicit ControlRuns(const Expectation& expectation) : expectation_(expectation) {}

  /// `event` is what the run had.
  void add(const AppTrace& control, Excuse event);
  /// Returns Expectation::varying.
  std::map<OutputMember, Excuse> varying() const;

 private:
  const Expectation& expectation_;
  std::map<OutputMember, Excuse> changed_;
  // The numbers that a restart has lowered in records which were not redelivered, and those that
  // any other event has lowered.
  std::set<OutputMember> reset_;
  std::set<OutputMember> lowered_;
};

}  // namespace faultline::harness
