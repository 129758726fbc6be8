// Converts a snapshot of a cluster to the forms that a hunt and `run --live` use.
//
// An abstract state omits names and numbers, and keeps only relations, such as whether a replica is
// ahead of its leader or a voter is in an older term. Otherwise every run would seem to reach new
// states.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/run/coverage.h"
#include "harness/systems/broker/monitors/snapshot.h"

namespace faultline::harness {

State state_of(const Snapshot::Partition& partition);
State quorum_state_of(const Snapshot& snapshot);
/// Returns the state of the quorum, followed by the state of each partition.
std::vector<State> states_of(const Snapshot& snapshot);

/// Returns one row for the quorum and one row for each partition.
std::vector<reports::Row> status_of(const Snapshot& snapshot);

}  // namespace faultline::harness
