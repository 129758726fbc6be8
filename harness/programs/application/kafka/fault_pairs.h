// Plans the runs of `faultline app` that inject two targeted faults. There are two kinds of pair:
//
// - The first fault keeps the output from reaching the brokers. The second fault then kills the
//   program, after its next commit or after a delay.
// - The second fault hits a request with which the program recovers from the first fault.
#pragma once

#include <span>
#include <vector>

#include "harness/programs/application/plan/broker_faults.h"

namespace faultline::harness {

/// See BrokerFaults::pairs().
FaultPairs plan_pairs(const FaultSetting& setting, std::span<const Moment> moments,
                      std::span<const FaultCategory> categories);

}  // namespace faultline::harness
