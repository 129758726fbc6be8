// Finds the servers that the target of a fault, such as "leader of orders-0", refers to now.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/systems/broker/faults/damage_ledger.h"
#include "harness/systems/broker/monitors/running_server.h"
#include "harness/systems/kafka/spec/targets.h"

namespace faultline::harness {

/// Returns the ids of the nodes that `target` refers to now. The result may be empty.
std::vector<std::int32_t> ids_of(const Target& target, RunningServers servers,
                                 const DamageLedger& damage);

}  // namespace faultline::harness
