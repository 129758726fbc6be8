// Plays the conformance scripts of scripts/ against an ensemble (docs/internals/formats/script.md).
//
// A session sees its own writes, whatever faults strike. So each response has one right value, and a test ends without a verdict
// only if the outcome of a write is unknown or a session has expired.
#pragma once

#include "harness/systems/zookeeper/run_state.h"

namespace faultline::harness::zk {

/// One test of the client's scripts, in sessions and below a znode of its own. Suspends. Errors: cancelled.
Result<> play_script(Env& env, RunState& state, const ClientSpec& spec, RandomStream& random);

}  // namespace faultline::harness::zk
