// `faultline run`: runs one scenario or several, under one seed or many.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/common/ci_output.h"
#include "cli/testing/test_program.h"
#include "harness/campaign/worker_pool.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct RunOptions {
  TestProgram program;
  std::vector<std::string> scenarios;  // Each entry is a file, a built-in name or a folder.
  bool list = false;                   // Whether to only print the built-in names.
  bool verbose = false;
  std::optional<harness::SeedRange> seeds;  // Defaults to 1, or to a report's seed.
  unsigned jobs = 1;
  bool twice = false;
  bool real = false;               // Whether the servers are real processes.
  bool skips_unsupported = false;  // With `real`: leave out what needs the simulator.
  bool live = false;               // Print each state change. Works with a single seed only.
  std::string out;                 // The folder for artifacts. If this is empty, none are written.
  /// Whether to fully shrink the displayed seed. The result goes into the seed's artifact or the
  /// working directory.
  bool shrink = false;
  bool no_shrink = false;  // Skip even the few seconds of shrinking that each failure gets.
  /// The file that receives every event of the seed. If this is empty, no trace is written.
  std::string trace;
  std::string history;  // Likewise, the file for the history.
  bool json = false;
  CiOptions ci;
  std::vector<std::string> settings;  // KEY=VALUE
  std::vector<std::string> bugs;      // Names of known bugs to add to the scenario's bugs.
  std::string cluster;                // The file whose servers replace those of the scenarios.
  bool allows_commands = false;       // Allow the commands in reports to run (consent.h).
  bool lists_values = false;          // Only print the values that are worth a test, for each key.
  bool check_only = false;            // Only read the file and report whether it is valid.
};

ExitCode run(const RunOptions& options);

}  // namespace faultline::cli
