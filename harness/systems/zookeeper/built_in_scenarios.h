// The scenarios of this system that are built into the program.
#pragma once

#include "harness/scenario/built_in_file.h"

namespace faultline::harness::zk {

std::span<const ScenarioFile> built_in_scenarios();

}  // namespace faultline::harness::zk
