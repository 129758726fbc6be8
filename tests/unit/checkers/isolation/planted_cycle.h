// Builds transactions whose dependencies form a cycle with the given edge kinds.
#pragma once

#include <span>
#include <vector>

#include "base/random.h"
#include "checkers/isolation/cycle_kind.h"
#include "planned_history.h"

namespace faultline::transactions {

/// Returns a history that consists of one cycle with the edges in `shape`. Each data edge has its
/// own key, starting at `first_key`. Process and realtime edges come from the timing, and all other
/// transactions overlap. An extra transaction makes the reads that reveal the version order.
/// Registers have no ww edges here.
/// Requires: there are at least two edges, and at least one is a data edge.
PlannedHistory planted_cycle(std::span<const EdgeKind> shape, Workload workload,
                             std::uint32_t first_key, std::int32_t first_process);

/// Returns a random shape of `length` edges, with at most `orders_max` process or realtime edges.
std::vector<EdgeKind> random_shape(RandomStream& random, std::uint32_t length,
                                   std::uint32_t orders_max, Workload workload);

/// Interleaves the transactions of `host` and `guest`. Each history keeps the order of its own
/// events.
PlannedHistory merged(RandomStream& random, const PlannedHistory& host,
                      const PlannedHistory& guest);

}  // namespace faultline::transactions
