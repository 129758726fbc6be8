// Tells a group that the cluster keeps from committing from one that is only idle or slow.
#pragma once

#include "harness/systems/kafka/run_state.h"
#include "harness/systems/kafka/workloads/recent_work.h"

namespace faultline::harness {

/// Describes a group or pipeline that has committed nothing since the healing, although it had new
/// records before `overdue` and has tried since. Requires: the liveness bound is over, and the
/// ledger has only the errors since `overdue`.
LivenessFailure stalled_group(RunState& state, const RecentWork& work, Time overdue);

}  // namespace faultline::harness
