// Chooses the states of replicas that a report keeps for its player. A run has far more of them
// than fit into a file.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "reports/html/diagram.h"

namespace faultline::reports {

struct KeptState {
  const ReplicaState* state = nullptr;
  Time until{};  // When the replica changed next, whether or not that change is kept.
};

/// Returns at most `count` states of the log, in order. It prefers, in this order: the states at
/// the ascending `instants`, those before and after a change of role or epoch or a loss, an even
/// sample of the run, and those nearest to `instants`.
std::vector<KeptState> thinned_states(const LogTimeline& log, std::span<const Time> instants,
                                      std::size_t count);

}  // namespace faultline::reports
