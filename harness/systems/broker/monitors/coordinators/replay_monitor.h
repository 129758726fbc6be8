// Compares each coordinator's in-memory state with a replay of its log. The next failover would
// lose any difference.
#pragma once

#include "broker/node/broker.h"
#include "harness/systems/broker/broker_state.h"

namespace faultline::harness {

/// Checks every shard that the broker serves. Runs on the broker's node, and suspends.
void check_coordinators(BrokerState& state, Broker& broker);

}  // namespace faultline::harness
