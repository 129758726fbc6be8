// Plays the conformance scripts of scripts/ against an ensemble (docs/internals/formats/script.md).
//
// A session sees its own writes under any faults. So each response has one correct value, and a
// test ends without a verdict only if the outcome of a write is unknown or a session has expired.
#pragma once

#include "harness/systems/zookeeper/run_state.h"

namespace faultline::harness::zk {

/// Plays one test from the client's scripts, with its own sessions and below its own znode.
/// Suspends. Errors: cancelled.
Result<> play_script(Env& env, RunState& state, const ClientSpec& spec, RandomStream& random);

}  // namespace faultline::harness::zk
