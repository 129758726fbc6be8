// The servers of `run --real`. They get the settings that they would have in the simulator, except
// that `reconfig` is off.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/run/run.h"
#include "harness/run/servers.h"

namespace faultline::harness::zk {

/// The checks that need the order of transactions, for the row "not checked".
inline constexpr const char* checks_inside_servers = "replicas, votes, erasures, final power loss";

/// Implements Hosting::fit_to_real_servers().
Result<std::vector<std::string>> fit_to_real_ensemble(Scenario& scenario);

std::unique_ptr<Servers> add_real_ensemble(Run& run);

}  // namespace faultline::harness::zk
