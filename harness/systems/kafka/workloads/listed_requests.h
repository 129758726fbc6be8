// The requests that the clients of a scenario cannot do without. A broker need not list any other.
#pragma once

#include <string>
#include <vector>

#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

/// Returns those of the group's protocols that the brokers speak.
std::vector<GroupProtocol> listed_protocols(const WorkloadState& state, const Members& members);

/// Returns a sentence that names a client and a request which it needs in vain, or an empty string.
std::string unlisted_request_of_clients(const RunState& state);

}  // namespace faultline::harness
