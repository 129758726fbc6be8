// The faults of `faultline app` that hit a broker or a request to a broker.
#pragma once

#include "harness/programs/application/plan/fault_kinds.h"

namespace faultline::harness {

/// Returns: a duration long enough for the program's group to drop the program.
inline Duration beyond_session(const Observation& baseline) {
  return baseline.wire.timeouts.session_or_default() + 5s;
}

/// Like forms_of(). Requires: `moment` belongs to a request to a broker.
std::vector<FaultForm> broker_forms_of(FaultCategory category, const Moment& moment,
                                       const FaultSetting& setting);

}  // namespace faultline::harness
