// Plans the errors of a failover. A program handles each of them in other code, so each is required
// once, at the most important request that can get it.
#pragma once

#include "app/plan/planned_run.h"

namespace faultline::harness {

/// Returns whether the baseline has a request that would have got `error` from a fault at the
/// moment's busiest time. For example, only a publish with a confirm can get a nack.
bool can_get_error(const ServerKind& kind, std::string_view error, const Moment& moment,
                   const AppTrace& baseline);

/// Returns a run for each error that `planned` lacks (ServerKind::requires_each_error).
std::vector<PlannedRun> runs_for_other_errors(std::span<const PlannedRun> planned,
                                              std::span<const FaultCategory> categories,
                                              const FaultSetting& setting);

}  // namespace faultline::harness
