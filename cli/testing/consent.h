// A page or a report's folder is data, and may come from anybody. Its scenario can name a program,
// so a command shows that program, and starts it only with the user's consent. It never starts one
// without isolation.
//
// A scenario file by itself is the user's own script, and needs no consent. docs/testing/reports.md
// has the rule for users.
#pragma once

#include <string>

#include "base/result.h"
#include "harness/scenario/scenario.h"

namespace faultline::cli {

inline constexpr const char* consent_option = "--allow-commands";

/// Returns whether the file may be part of a report: either it is not a `.toml` file, or it is in a
/// report's folder.
bool is_part_of_report(const std::string& file);

/// Shows the programs of a scenario that comes from a report, if it has any. Unless `is_given`, it
/// then asks on the terminal.
/// Errors: invalid_argument, with the remedy, if the programs must not run.
Result<> get_consent(const std::string& file, const harness::Scenario& scenario, bool is_given);

/// Returns the suffix that a command in the terminal needs to run `file` without asking for
/// consent. A page never shows this suffix.
std::string consent_suffix(const std::string& file, const harness::Scenario& scenario);

}  // namespace faultline::cli
