// `faultline known-bugs`: arms each known bug in its scenario, and tests that the checkers find it, and find nothing without it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/testing/test_program.h"
#include "harness/campaign/worker_pool.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct KnownBugsOptions {
  TestProgram program;
  std::string system;                 // Empty means all of the program's systems.
  std::string folder;                 // Holds a scenario for each bug. Empty means the built-in scenarios.
  harness::SeedRange seeds{1, 1000};  // The search for a bug tries at most these seeds.
  std::uint64_t clean = 20;           // The number of seeds to run without the bug.
  std::vector<std::string> only;      // names of bugs; empty: all
  unsigned jobs = 1;
  bool list = false;  // print the bugs instead of running their scenarios
  bool json = false;
};

ExitCode known_bugs(const KnownBugsOptions& options);

}  // namespace faultline::cli
