// Checks that a broker removes deleted or replaced data from its disk: partition directories,
// segments, and the quorum's old snapshots and entries. Otherwise the disk fills up over months,
// which no other check of a short run would notice.
#pragma once

#include "broker/node/broker.h"
#include "harness/systems/broker/broker_state.h"

namespace faultline::harness {

/// Checks the broker's files at the end of a run. Runs on the broker's node, and suspends.
void check_files(BrokerState& state, Env& env, Broker& broker);

}  // namespace faultline::harness
