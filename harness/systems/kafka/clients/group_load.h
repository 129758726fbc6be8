// A member of a [[group]] reads and processes its assigned partitions. It commits periodically, and
// before it gives up a partition. A record may be processed twice, but the group's offsets must not
// be lost, and a stale member must not set them.
#pragma once

#include "harness/systems/kafka/clients/member_life.h"
#include "harness/systems/kafka/clients/workload_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// Runs one member's node. Returns when the workload is over and the group has caught up.
void run_group_member(Env& env, WorkloadState& state, const Group& spec, MemberLife& life);

}  // namespace faultline::harness
