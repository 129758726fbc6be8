// Decides whether the cause of a fatal error code (error_table.h) holds for a client of a workload.
// The evidence is what the client has sent, the settings of the scenario, and its faults.
#pragma once

#include <string>

#include "harness/systems/kafka/error_table.h"

namespace faultline::harness {

struct RunState;

/// `call` is the response that the client on `node` has just received.
bool cause_holds(ErrorCause cause, const RunState& state, const std::string& node,
                 const client::ObservedCall& call);

}  // namespace faultline::harness
