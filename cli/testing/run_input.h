// What `run` was asked to do: its scenarios, and the names and commands that follow from its
// options.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"
#include "cli/testing/failure_input.h"
#include "cli/testing/run.h"
#include "harness/campaign/worker_pool.h"
#include "harness/real/site.h"
#include "harness/why/investigate.h"

namespace faultline::cli {

/// One scenario of the command line.
struct RunInput {
  std::string file;          // The file name as the user gave it.
  harness::Failure failure;  // The scenario, plus the recorded run if the file is a report.
  harness::SeedRange seeds;
  /// The names of its files in --out begin with this. No other input of the command has the same.
  std::string name{};
};

/// Expands each folder argument into the scenarios below it. A report's folder is not expanded.
std::vector<FailureArgument> files_to_run(const RunOptions& options);
/// Reads all scenarios before running any, and reports the errors in all of them. Errors:
/// invalid_argument.
Result<std::vector<RunInput>> load_inputs(const RunOptions& options,
                                          const std::vector<FailureArgument>& files,
                                          const harness::RealSite& site);
/// Checks the folder of --out before the first run. Prints a message if it returns false.
bool can_write_artifacts(const RunOptions& options, const RunInput& first, bool has_index);

/// Returns the command that repeats a seed of `file`.
std::string command_for(const RunOptions& options, const std::string& file,
                        const std::string& seed);
std::string command_for(const RunOptions& options, const std::string& file, std::uint64_t seed);
/// Like command_for(), with the option that allows the commands of a report.
std::string command_for_terminal(const RunOptions& options, const RunInput& input,
                                 std::uint64_t seed);

std::string artifact_name(const RunInput& input, std::uint64_t seed);
std::string artifact_folder(const RunOptions& options, const RunInput& input, std::uint64_t seed);

}  // namespace faultline::cli
