// Plays the conformance scripts of this folder against a cluster (docs/internals/formats/script.md).
//
// The player sends each request when the cluster is calm, so faults mostly strike between two steps, and the state has to survive
// them. A wrong or late response is a finding unless the cluster was disturbed meanwhile; then the test ends without a verdict.
#pragma once

#include <span>
#include <string>

#include "harness/systems/kafka/workloads/conformance.h"

namespace faultline::harness {

/// One test of the scripts that are `named`, on connections of its own with `config`. Suspends.
client::ClientResult<> play_script(Env& env, ConformanceTest& test, std::span<const std::string> named,
                                   const client::ConnectionConfig& config);

}  // namespace faultline::harness
