// What a run has reached, as a set of abstract states (after Meng et al., "Greybox Fuzzing of Distributed Systems", CCS 2023).
//
// A state leaves out names and numbers, and keeps relations: which replica is ahead of its leader, which voter is in an older
// term. Otherwise every run would be new. Two probes in a row on one server are a state as well.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "harness/run/run.h"
#include "harness/systems/kafka/monitors/snapshot.h"

namespace faultline::harness {

/// A hash, the same in every build.
using State = std::uint64_t;
/// Each with the time of the trial at which it was first reached.
using States = std::map<State, Duration>;

State state_of(const harness::Snapshot::Partition& partition);
State quorum_state_of(const harness::Snapshot& snapshot);

class Coverage {
 public:
  /// Options under which a run fills this. Requires: this outlives the run.
  harness::RunOptions listeners();

  const States& states() const { return states_; }
  const std::set<std::string_view>& probes() const { return probes_; }

 private:
  States states_;
  std::set<std::string_view> probes_;
  std::map<std::string, State> last_probes_;  // by server
};

}  // namespace faultline::harness
