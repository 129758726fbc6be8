// Reads a FAILURE argument from the command line: an artifact's folder, its report.html, or a
// scenario with --seed.
//
// A report embeds its scenario, seed and build, so the report alone is enough to replay the run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "cli/testing/test_program.h"
#include "harness/why/investigate.h"

namespace faultline::cli {

struct FailureArgument {
  TestProgram program{};
  std::string path{};
  std::optional<std::uint64_t>
      seed{};  // Defaults to the report's seed, or to 1 for a scenario file.
  std::vector<std::string> settings{};  // KEY=VALUE
  std::vector<std::string> bugs{};      // These are added to the scenario's bugs.
  std::string cluster{};                // The file whose servers replace those of the scenario.
  bool allows_commands = false;  // Whether the user has passed the option that consent.h describes.
  /// Whether the user gave the file's folder instead of the file. That folder may be a report whose
  /// report.html is missing.
  bool is_from_folder = false;
  bool searches_seed = false;  // Whether the command needs Failure::as_run of a real run's report.
};

/// Returns the file that `path` refers to. For a folder, that is its report.html.
std::string failure_file(const std::string& path);

/// Reads the failure. The hash and explanation from a report are kept only if `argument`
/// leaves the seed, settings and bugs unchanged.
///
/// Errors: those of load_scenario(); invalid_argument: the report carries no run. The detail is a
/// message for the user.
Result<harness::Failure> read_failure(const FailureArgument& argument);

/// Like read_failure(), but for a failure that will be run. Errors: also those of get_consent().
Result<harness::Failure> load_failure(const FailureArgument& argument);

}  // namespace faultline::cli
