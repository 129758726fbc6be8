// `faultline shrink` and `faultline run --shrink`: reduce a failing seed to the smallest scenario
// that fails in the same way, and write that scenario to a file.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "base/result.h"
#include "cli/common/ci_output.h"
#include "cli/testing/failure_input.h"
#include "harness/scenario/scenario.h"
#include "harness/shrink/shrink.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct ShrinkOptions {
  FailureArgument failure;
  std::string rule;  // The rule that must keep failing. Empty means the worst one.
  /// The file for the shrunk scenario. Defaults to NAME-seed-N.toml in the working directory.
  std::string out;
  unsigned jobs = 1;
  std::uint64_t tries = 64;    // The maximum number of seeds to try for each smaller scenario.
  std::int64_t budget_ns = 0;  // The time limit for the search. Zero means no limit.
  bool json = false;
  CiOptions ci;
};

ExitCode shrink(const ShrinkOptions& options);

/// Checks that the file of this option can be written, and is no file of the user.
/// Errors: invalid_argument, already_exists.
Result<> check_named_output(const std::string& option, const std::string& out);

/// A shrunk scenario that was written to a file.
struct ShrunkFile {
  harness::Shrunk shrunk;
  std::string file;
  std::string command;  // The command that repeats the failure.
  double seconds = 0;
};

/// Returns the default file name for the shrunk scenario.
std::string shrunk_file_name(const harness::Scenario& scenario, std::uint64_t seed);

/// Writes the shrunk scenario to `file`. `seconds` is how long the shrinking took. Requires:
/// `failure` was shrunk.
/// Errors: io_error.
Result<ShrunkFile> save_shrunk(const harness::Failure& failure, const std::string& file,
                               double seconds);

/// Returns human-readable text. The last line is the command that repeats the failure.
std::string shrunk_text(const ShrunkFile& result);
nlohmann::ordered_json shrunk_json(const ShrunkFile& result);

}  // namespace faultline::cli
