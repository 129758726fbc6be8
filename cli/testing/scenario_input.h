// Reads a scenario and reports every problem in it.
//
// A scenario is named by its file. If there is no such file, the name may be that of a built-in
// scenario, with or without its folder: `disk/power-loss` or `power-loss`.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "cli/testing/test_program.h"
#include "harness/system.h"

namespace faultline::cli {

/// Reads and parses a scenario. Errors: not_found, io_error, too_large, or invalid_argument with
/// one "FILE:LINE:COLUMN: message" line per problem. If the file belongs to a report, get_consent()
/// can also fail. `cluster` is the scenario of `--cluster`, if there is one.
Result<harness::Scenario> load_scenario(const TestProgram& program, const std::string& file,
                                        std::span<const std::string> settings, bool allows_commands,
                                        const harness::Scenario* cluster = nullptr);
/// Like load_scenario(), but takes the `text` of the file. Does not ask for consent.
Result<harness::Scenario> parse_scenario(const TestProgram& program, const std::string& text,
                                         const std::string& file,
                                         std::span<const std::string> settings,
                                         const harness::Scenario* cluster = nullptr);

/// Reads the file of `--cluster`, with those of the `settings` that it would otherwise override.
/// Removes the ones that only this file can take, such as `cluster.program.save_data=true`.
/// Errors: those of load_scenario().
Result<harness::Scenario> load_cluster(const TestProgram& program, const std::string& file,
                                       std::vector<std::string>& settings, bool allows_commands);
/// Gives `scenario` the servers of `cluster`, which is the file of `--cluster`, and says on stderr
/// what they leave out. Errors: unsupported, if the scenario is about something that they lack;
/// invalid_argument.
Result<> fit_to_cluster(harness::Scenario& scenario, const harness::Scenario& cluster);

/// Adds the named known bugs to the scenario's bugs. Errors: invalid_argument, with a suggestion
/// for an unknown name.
Result<> add_bugs(harness::Scenario& scenario, std::span<const std::string> names);

/// Calls Hosting::prepare(). Prints a message and returns false if the scenario cannot be run.
bool prepare_runs(const harness::Scenario& scenario);

struct InputFile {
  std::string path;  // For a built-in scenario, the path in the source tree.
  std::string text;
};

/// Reads a whole file or a built-in scenario. Errors: not_found, with a suggestion; io_error,
/// too_large.
Result<InputFile> read_input(const TestProgram& program, const std::string& name);

/// Lists the scenarios in a folder and its subfolders, sorted. If the folder does not exist, lists
/// the built-in folder of that name.
/// Returns: an empty list if `name` is not a folder, or if it is also the name of a built-in
/// scenario.
std::vector<std::string> scenarios_in(const TestProgram& program, const std::string& name);
/// Returns the names of the built-in scenarios that begin with `prefix`, such as "known-bugs/".
std::vector<std::string> built_in_names(const TestProgram& program, std::string_view prefix);

/// Prints the name of each built-in scenario, and the beginning of its first comment.
void list_built_in_scenarios(const TestProgram& program);

}  // namespace faultline::cli
