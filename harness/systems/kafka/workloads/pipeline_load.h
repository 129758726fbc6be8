// A member of a [[pipeline]]: for each record that it reads it writes another one, and commits those and its offsets in one
// transaction. Each record must be processed exactly once, whatever happens to members, zombies and coordinators.
//
// In the history a transaction is a `txn`, and its offsets are a `commit` with the same outcome. A transaction has failed for
// certain unless its client has asked to commit it, also if the client's process has ended.
#pragma once

#include "harness/systems/kafka/run_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// The program of one member's node. Returns when the workload is over and the pipeline has caught up.
void run_pipeline_member(Env& env, RunState& state, const Pipeline& spec, MemberLife& life);

}  // namespace faultline::harness
