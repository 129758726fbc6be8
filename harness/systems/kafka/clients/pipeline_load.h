// A member of a [[pipeline]] writes one record for each record that it reads, and commits its
// output and its offsets in one transaction. Each record must be processed exactly once, whatever
// happens to members, zombies and coordinators.
//
// In the history a transaction is a `txn`, and its offsets are a `commit` with the same outcome. A
// transaction that its client has not asked to commit has definitely failed, even if the client's
// process has ended.
#pragma once

#include "harness/systems/kafka/clients/member_life.h"
#include "harness/systems/kafka/clients/workload_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// Runs one member's node. Returns when the workload is over and the pipeline has caught up.
void run_pipeline_member(Env& env, WorkloadState& state, const Pipeline& spec, MemberLife& life);

}  // namespace faultline::harness
