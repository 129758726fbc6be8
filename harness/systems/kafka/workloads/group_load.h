// A member of a [[group]]: reads what the group gives it, works on it, and commits now and then and before it gives a partition
// up. A record may be processed twice, but the group's offsets must not be lost, nor be set by a member that it has left behind.
#pragma once

#include "harness/systems/kafka/run_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// The program of one member's node. Returns when the workload is over and the group has caught up.
void run_group_member(Env& env, RunState& state, const Group& spec, MemberLife& life);

/// Everything has healed: each group and pipeline owes a commit of all records that were acknowledged until now.
void demand_progress_of_groups(RunState& state);

}  // namespace faultline::harness
