// Tells a group that the cluster keeps from committing from one that is only idle or slow.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/systems/kafka/run_state.h"
#include "harness/systems/kafka/workloads/recent_work.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"

namespace faultline::harness {

/// The topics that each group has asked for at all times of a period, by the group's name.
using SteadyTopics = std::map<std::string, std::vector<std::string>>;

/// Extends the period to now, or begins it if `steady` is empty.
void narrow_to_subscriptions(SteadyTopics& steady, const ScenarioClients& clients);

/// Describes a group or pipeline that has committed nothing since the healing, although it had new
/// records before `overdue` and has tried since. Requires: the liveness bound is over, and the
/// ledger and `steady` cover only the time since `overdue`.
LivenessFailure stalled_group(RunState& state, const RecentWork& work, const SteadyTopics& steady,
                              Time overdue);

}  // namespace faultline::harness
