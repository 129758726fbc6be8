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
  std::vector<std::string> scenarios;  // files, built-in names, folders
  bool list = false;                   // only print the built-in names
  bool verbose = false;
  std::optional<harness::SeedRange> seeds;  // none: 1, or that of a page
  unsigned jobs = 1;
  bool twice = false;
  bool live = false;       // print each change of state, of one seed
  std::string out;         // folder for artifacts; empty: none
  bool shrink = false;     // the seed that is shown, into its artifact or the working directory
  bool no_shrink = false;  // not even for the few seconds that each failure gets
  std::string trace;       // file for every event of the seed; empty: none
  bool json = false;
  CiOptions ci;
  std::vector<std::string> settings;  // KEY=VALUE
  std::vector<std::string> bugs;      // names of known bugs, on top of the scenario's
  bool allows_commands = false;       // of pages and reports (consent.h)
  bool check_only = false;            // read the file and say whether it is right
};

ExitCode run(const RunOptions& options);

}  // namespace faultline::cli
