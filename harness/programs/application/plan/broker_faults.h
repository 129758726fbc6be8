// The part of the plan that depends on the broker: the faults that hit it or the requests to it.
#pragma once

#include "harness/programs/application/plan/fault_plan.h"

namespace faultline::harness {

struct FaultPairs {
  std::vector<PlannedRun> required;
  std::vector<PlannedRun> further;
};

class BrokerFaults {
 public:
  virtual ~BrokerFaults() = default;

  /// Returns the requests that a fault can target, in order of importance.
  virtual RequestKinds request_kinds() const = 0;
  /// Like forms_of() in fault_kinds.h. Requires: `moment` belongs to a request to this broker.
  virtual std::vector<FaultForm> forms_of(FaultCategory category, const Moment& moment,
                                          const FaultSetting& setting) const = 0;
  /// Plans the runs with two faults. `moments` are the points at which the baseline transfers data.
  /// Both faults of a pair have a kind from `categories`.
  virtual FaultPairs pairs(const FaultSetting& setting, std::span<const Moment> moments,
                           std::span<const FaultCategory> categories) const = 0;
};

}  // namespace faultline::harness
