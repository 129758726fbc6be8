// The faults of `faultline app` that hit a broker, or a request to one.
#pragma once

#include "harness/programs/application/plan/fault_kinds.h"

namespace faultline::harness {

/// Returns: a time after which the program's group has dropped it.
inline Duration beyond_session(const Observation& baseline) { return baseline.wire.timeouts.session_or_default() + 5s; }

/// As forms_of(). Requires: the moment is that of a request to a broker.
std::vector<FaultForm> broker_forms_of(Aim aim, const Moment& moment, const FaultSetting& setting);

}  // namespace faultline::harness
