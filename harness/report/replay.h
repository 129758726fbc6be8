// The commands that a report and an index print. Their reader has the files, but neither the
// author's folders nor the author's build, so a command names the program without its folder, and a
// file relative to the page.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

inline constexpr std::string_view report_file_name = "report.html";
/// The ending of the file in which a campaign keeps its scenario, with all options applied.
inline constexpr std::string_view campaign_scenario_suffix = ".campaign.toml";

/// Quotes a path for the shell, so that the program does not take it for an option either.
std::string path_word(const std::string& path);

/// Returns the name by which PATH finds the program that was invoked as `program`.
std::string installed_name(const std::string& program);

/// Returns "PROGRAM run FILE", to which the caller appends its options.
std::string replay_command(const std::string& program, const std::string& file);

/// Returns the command of a report for a copy of the page at `path`. A command that does not name
/// the page is returned as it is.
std::string command_for_page_at(std::string command, const std::string& path);

/// Names the programs and files that a replay takes from the reader's machine.
std::vector<std::string> needs_of_replay(const Scenario& scenario);

}  // namespace faultline::harness
