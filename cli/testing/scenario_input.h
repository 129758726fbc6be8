// Reading a scenario, with every problem in it told.
//
// A scenario is named by its file. If there is no such file, the name may be that of a built-in scenario, with or without its
// folder: `disk/power-loss` or `power-loss`.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "cli/testing/test_program.h"
#include "harness/system.h"

namespace faultline::cli {

/// Errors: not_found, io_error, too_large; invalid_argument with all problems, one a line, as FILE:LINE:COLUMN: what is wrong;
/// those of get_consent(), if the file is a part of a report.
Result<harness::Scenario> load_scenario(const TestProgram& program, const std::string& file,
                                        std::span<const std::string> settings, bool allows_commands);
/// The same for the `text` of a file. It asks for no consent.
Result<harness::Scenario> parse_scenario(const TestProgram& program, const std::string& text, const std::string& file,
                                         std::span<const std::string> settings);

/// Adds the known bugs of these names to those of the scenario. Errors: invalid_argument, with a suggestion for an unknown name.
Result<> add_bugs(harness::Scenario& scenario, std::span<const std::string> names);

/// System::prepare(). Returns: false, after a message, if the scenario cannot be run.
bool prepare_runs(const harness::Scenario& scenario);

struct InputFile {
  std::string path;  // of a built-in scenario: where it is in the sources
  std::string text;
};

/// A whole file, or a built-in scenario. Errors: not_found, with a suggestion; io_error, too_large.
Result<InputFile> read_input(const TestProgram& program, const std::string& name);

/// The scenarios in and below a folder, sorted; if there is no such folder, those of the built-in folder of that name.
/// Returns: none if `name` is no folder, or also the name of a built-in scenario.
std::vector<std::string> scenarios_in(const TestProgram& program, const std::string& name);
/// The names of the built-in scenarios that begin with `prefix`, such as "known-bugs/".
std::vector<std::string> built_in_names(const TestProgram& program, std::string_view prefix);

/// Prints the name of each built-in scenario, and the beginning of its first comment.
void list_built_in_scenarios(const TestProgram& program);

}  // namespace faultline::cli
