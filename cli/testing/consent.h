// A report or folder is untrusted data, but its scenario can specify a program to run. So
// Faultline prints that program's command and starts it only with the user's consent. Such a
// program never runs without isolation.
//
// A scenario file by itself is the user's own script, and needs no consent.
// docs/guides/testing/reports.md has the rule for users.
#pragma once

#include <string>

#include "base/result.h"
#include "harness/scenario/scenario.h"

namespace faultline::cli {

inline constexpr const char* consent_option = "--allow-commands";

/// Returns whether the file may be part of a report: either it is not a `.toml` file, or it is in a
/// report's folder.
bool is_part_of_report(const std::string& file);

/// Prints the external programs of a report's scenario, if any, and asks on the terminal whether to
/// run them. `is_given` means that the user has already consented, so the question is skipped.
/// Errors: invalid_argument, with the fix, if the programs must not run.
Result<> get_consent(const std::string& file, const harness::Scenario& scenario, bool is_given);

/// Returns the description of a command, indented, and without control characters.
std::string indented_and_printable(std::string_view text);

/// Returns the option to append to a suggested command so that it runs `file` without a prompt, or
/// "" if none is needed. Reports never include this option.
std::string consent_suffix(const std::string& file, const harness::Scenario& scenario);

}  // namespace faultline::cli
