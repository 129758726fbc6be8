// Holds what each coordinator has in memory against the replay of its log. A difference is what the next failover would lose.
#pragma once

#include "broker/node/broker.h"
#include "trial/trial_state.h"

namespace faultline::trial {

/// Looks at the shards that the broker serves. Runs on the broker's node, and suspends.
void look_at_coordinators(TrialState& state, Broker& broker);

}  // namespace faultline::trial
