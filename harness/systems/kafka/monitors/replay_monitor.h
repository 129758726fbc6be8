// Holds what each coordinator has in memory against the replay of its log. A difference is what the next failover would lose.
#pragma once

#include "broker/node/broker.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

/// Looks at the shards that the broker serves. Runs on the broker's node, and suspends.
void check_coordinators(RunState& state, Broker& broker);

}  // namespace faultline::harness
