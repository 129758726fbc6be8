// The part of the plan that depends on the broker: the faults that hit it or the requests to it.
#pragma once

#include "app/plan/planned_run.h"

namespace faultline::harness {

class BrokerFaults {
 public:
  virtual ~BrokerFaults() = default;

  /// Like forms_of() in fault_kinds.h. Requires: `moment` belongs to a request to this broker.
  virtual std::vector<FaultForm> forms_of(FaultCategory category, const Moment& moment,
                                          const FaultSetting& setting) const = 0;
  /// Returns the required runs of this kind that do not follow from its forms.
  virtual std::vector<PlannedRun> own_runs(FaultCategory category,
                                           const FaultSetting& setting) const = 0;
};

}  // namespace faultline::harness
