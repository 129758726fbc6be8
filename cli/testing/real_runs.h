// What `run --real` adds to `run`: the scenario for real servers, and the results that its workers
// bring back, because no seed can be run again to learn more.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "cli/testing/test_program.h"
#include "harness/campaign/seed_answer.h"
#include "harness/why/investigate.h"
#include "reports/exit_code.h"

namespace faultline::cli {

/// Fits the failure's scenario to real servers, and drops what it knows of a simulated run.
/// Errors: invalid_argument, with a message that begins with `file`.
Result<> make_real(harness::Failure& failure, const std::string& file,
                   const harness::RealSite& site, bool skips_unsupported);

/// Calls run_on_real_servers() in this process.
harness::SeedAnswer run_real_seed(const harness::Failure& failure, harness::RunOptions watching,
                                  const std::string& out, const std::string& name,
                                  const std::function<void(const harness::RunResult&)>& on_result);

struct ServeOptions {
  TestProgram program;
  std::string scenario;
  std::uint64_t seed = 1;
  std::string server;
};

/// Runs one server of a user's own system in this process (harness/real/own_servers.h).
ExitCode serve_node(const ServeOptions& options);

}  // namespace faultline::cli
