// A member of a [[group]] reads and processes its assigned partitions. It commits periodically, and
// before it gives up a partition. A record may be processed twice, but the group's offsets must not
// be lost, and a stale member must not set them.
#pragma once

#include "harness/systems/kafka/clients/workload_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// Runs one member's node. Returns when the workload is over and the group has caught up.
void run_group_member(Env& env, WorkloadState& state, const Group& spec, MemberLife& life);

/// Call this when everything has healed. Each group and pipeline must then commit all records that
/// were acknowledged so far.
void demand_progress_of_groups(WorkloadState& state);

}  // namespace faultline::harness
