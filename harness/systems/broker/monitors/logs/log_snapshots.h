// Converts the state of a replica to the plain forms that the rules of logs and of producers take.
#pragma once

#include <cstdint>
#include <vector>

#include "broker/replica/partition.h"
#include "checkers/invariants/log_invariants.h"
#include "checkers/invariants/producer_invariants.h"
#include "harness/systems/broker/broker_state.h"
#include "harness/systems/broker/monitors/logs/log_events.h"

namespace faultline::harness {

/// Sets the offsets in `snapshot`, and leaves the fields that identify the replica.
void read_offsets(const Partition& partition, checkers::PartitionSnapshot& snapshot);

/// Returns the batches that the replica would recognise if a producer sent them again.
std::vector<checkers::NumberedBatch> remembered_by(const Partition& partition);

/// Compares what a replica remembers of its producers with `logged`, their batches in its log.
void compare_producers(BrokerState& state, const LogEvents& events, std::int32_t node,
                       const Partition& partition, std::vector<checkers::NumberedBatch> logged);

}  // namespace faultline::harness
