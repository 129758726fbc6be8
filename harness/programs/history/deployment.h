// Runs the programs of a scenario in this order: the servers, the clients under faults, the final
// programs, and the checker.
#pragma once

#include <memory>

#include "harness/system.h"

namespace faultline::harness::programs {

std::unique_ptr<Deployment> deploy_programs(Run& run);

}  // namespace faultline::harness::programs
