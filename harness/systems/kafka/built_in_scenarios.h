// The files of scenarios/ as part of the program, so that it runs them in any directory.
#pragma once

#include <span>

#include "harness/system.h"

namespace faultline::harness {

/// Sorted by path, except that hunt/ and known-bugs/ come last: a name that two folders have means the earlier file.
std::span<const ScenarioFile> built_in_scenarios();

}  // namespace faultline::harness
