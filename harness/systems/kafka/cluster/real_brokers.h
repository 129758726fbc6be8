// The brokers of `run --real`. They get the settings that they would have in the simulator, and are
// set up with the commands of an operator.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/run/external_servers.h"
#include "harness/run/run.h"

namespace faultline::harness {

/// The checks that look into the brokers, for the row "not checked".
inline constexpr const char* checks_inside_brokers =
    "invariants of replicas, quorum and retention, final power loss";

/// Implements System::fit_to_real_servers().
Result<std::vector<std::string>> fit_to_real_brokers(Scenario& scenario);

std::unique_ptr<ExternalServers> add_real_brokers(Run& run);

}  // namespace faultline::harness
