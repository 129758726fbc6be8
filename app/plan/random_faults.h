// The scenario that --save writes, in which each seed has a few random faults. Pure.
#pragma once

#include "app/plan/fault_kinds.h"

namespace faultline::harness {

/// Returns a scenario with faults of these kinds, at random times or at random ones of `moments`,
/// and with random lengths. Only short outages are used.
Scenario random_scenario(const FaultSetting& setting, std::span<const Moment> moments,
                         std::span<const FaultCategory> categories);

/// Returns false for a fault that is unsafe to combine with others. In combination it could make
/// even a correct program lose records, leave a group without partitions, or never end.
bool suits_combinations(const FaultSpec& fault);

}  // namespace faultline::harness
