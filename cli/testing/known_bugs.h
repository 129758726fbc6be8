// `faultline known-bugs`: enables each known bug in its scenario. It tests that the checkers find
// the bug, and that they find nothing when the bug is disabled.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/common/ci_output.h"
#include "cli/testing/test_program.h"
#include "harness/campaign/worker_pool.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct KnownBugsOptions {
  TestProgram program;
  std::string system;  // Empty means all of the program's systems.
  std::string folder;  // Holds a scenario for each bug. Empty means the built-in scenarios.
  harness::SeedRange seeds{1, 1000};  // The search for a bug tries at most these seeds.
  std::uint64_t clean = 20;           // The number of seeds to run without the bug.
  std::vector<std::string> only;  // The names of the bugs to test. An empty list means all bugs.
  unsigned jobs = 1;
  bool list = false;  // Whether to print the bugs instead of running their scenarios.
  bool json = false;
  CiOptions ci;
};

ExitCode known_bugs(const KnownBugsOptions& options);

}  // namespace faultline::cli
