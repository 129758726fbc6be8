// The programs of a scenario in one run: servers, then clients under faults, then the final programs, then the checker.
#pragma once

#include <memory>

#include "harness/system.h"

namespace faultline::harness::programs {

std::unique_ptr<Deployment> deploy_programs(Run& run);

}  // namespace faultline::harness::programs
