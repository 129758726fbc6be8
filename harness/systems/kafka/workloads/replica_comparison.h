// Reads each replica of each partition through Fetch (KIP-392), and compares its records with the
// leader's. Our simulated brokers do not need that, because their logs are compared from inside.
#pragma once

#include "harness/systems/kafka/run_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// Reports `replicas-differ`. A replica that cannot be read gets an exemption. Requires: no client
/// writes any more, and all replicas are in the ISR. Suspends.
void compare_replicas(Env& env, RunState& state);

}  // namespace faultline::harness
