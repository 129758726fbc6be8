// What a FAILURE on the command line is: an artifact's folder, its report.html, or a scenario with --seed.
//
// A page carries its scenario, seed and build, so that a reader who got it by mail needs nothing else to repeat the run.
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
  std::optional<std::uint64_t> seed{};  // none: that of the page; 1 for a scenario file
  std::vector<std::string> settings{};  // KEY=VALUE
  std::vector<std::string> bugs{};      // on top of the scenario's
  bool allows_commands = false;         // the user has given the option of consent.h
  bool is_from_folder = false;          // The user has named only its folder, which may be a report without its page.
};

/// The file that `path` stands for: of a folder, its report.html.
std::string failure_file(const std::string& path);

/// What a page says about its run (hash, explanation) is kept only if the argument leaves that run as it is.
///
/// Errors: those of load_scenario(); invalid_argument: the page carries no run. The detail is a message for the user.
Result<harness::Failure> read_failure(const FailureArgument& argument);

/// The same for a failure that will be run. Errors: also those of get_consent().
Result<harness::Failure> load_failure(const FailureArgument& argument);

}  // namespace faultline::cli
