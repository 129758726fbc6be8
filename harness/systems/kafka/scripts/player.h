// Plays the conformance scripts of this folder against a cluster
// (docs/internals/formats/script.md).
//
// The player sends each request when the cluster is stable, so faults mostly occur between two
// steps, and the state has to survive them. A wrong or late response is a finding. If the cluster
// was disturbed meanwhile, the test ends without a verdict instead.
#pragma once

#include "harness/script/script.h"
#include "harness/systems/kafka/workloads/conformance.h"

namespace faultline::harness {

/// Plays `script` on its own connections, which use `config`.
/// Suspends.
client::ClientResult<> play_script(Env& env, ConformanceTest& test, script::Test script,
                                   const client::ConnectionConfig& config);

}  // namespace faultline::harness
