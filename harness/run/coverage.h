// Coverage records the abstract states that a run reaches (after Meng et al., "Greybox Fuzzing of
// Distributed Systems", CCS 2023).
//
// The states come from Deployment::abstract_states(). Each pair of consecutive probes on one node
// also counts as a state.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "harness/run/run.h"

namespace faultline::harness {

/// The hash of an abstract state. It is the same in every build.
using State = std::uint64_t;
/// Maps each state to the workload time at which it was first reached.
using States = std::map<State, Duration>;

class Coverage {
 public:
  /// Returns options that make a run record its coverage here. Requires: this object outlives the
  /// run.
  RunOptions listeners();

  const States& states() const { return states_; }
  const std::set<std::string, std::less<>>& probes() const { return probes_; }

 private:
  States states_;
  std::set<std::string, std::less<>> probes_;
  std::map<std::string, State> last_probes_;  // The last probe that each node reached.
};

}  // namespace faultline::harness
