// The files of scenarios/, built into the program so that it can run them from any directory.
#pragma once

#include "harness/scenario/built_in_file.h"

namespace faultline::harness {

/// Returns the files sorted by path, except that hunt/ and known-bugs/ come last. If two folders
/// contain the same name, the name refers to the earlier file.
std::span<const ScenarioFile> built_in_scenarios();

}  // namespace faultline::harness
