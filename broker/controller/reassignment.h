// Reassigns a partition to other brokers (KIP-455). First the new replicas are added and catch up;
// then the old replicas are removed.
//
// During a reassignment, `replicas` holds both the new and the old replicas, with the target
// replicas first. The reassignment is complete when all added replicas are in the ISR, and the ISR
// still has its minimum size without the removed replicas. A partition that gets fewer replicas
// gives up one that is in sync only when all that stay are.
#pragma once

#include <cstdint>
#include <vector>

#include "broker/controller/election.h"

namespace faultline::controller {

bool reassigning(const PartitionRecord& partition);
/// Returns the replicas that would remain if the current reassignment were cancelled: all except
/// those being added.
std::vector<BrokerId> replicas_before_move(const PartitionRecord& partition);

/// Extends `change` so that it also finishes the reassignment, if the partition is ready for that
/// once `change` is applied.
void complete_reassignment(const PartitionRecord& partition, std::int32_t min_insync_replicas,
                           PartitionChange& change);

}  // namespace faultline::controller
