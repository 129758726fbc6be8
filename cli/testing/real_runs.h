// What `run --real` adds to `run`: the scenario for real servers, and the results that its workers
// bring back, because no seed can be run again to learn more.
#pragma once

#include <cstdint>
#include <string>

#include "cli/testing/test_program.h"
#include "harness/campaign/seed_report.h"
#include "harness/why/investigate.h"
#include "reports/exit_code.h"

namespace faultline::cli {

/// Fits the failure's scenario to real servers, and drops what it knows of a simulated run.
/// Errors: invalid_argument, with a message that begins with `file`.
Result<> make_real(harness::Failure& failure, const std::string& file,
                   const harness::RealSite& site, bool skips_unsupported);

/// What a worker says about one seed.
struct RealSeed {
  harness::SeedReport report;
  reports::Explanation explanation;
  std::string folder;       // Of the artifact, if there is one.
  std::string write_error;  // Empty if the artifact was written, or none was needed.
};

/// Calls run_on_real_servers() in this process. Returns: the text for real_seed_from().
std::string run_real_seed(const harness::Failure& failure, harness::RunOptions watching,
                          const std::string& out, const std::string& name,
                          const std::function<void(const harness::RunResult&)>& on_result);
RealSeed real_seed_from(const std::string& text);

struct ServeOptions {
  TestProgram program;
  std::string scenario;
  std::uint64_t seed = 1;
  std::string server;
};

/// Runs one server of a user's own system in this process (harness/real/own_servers.h).
ExitCode serve_node(const ServeOptions& options);

}  // namespace faultline::cli
