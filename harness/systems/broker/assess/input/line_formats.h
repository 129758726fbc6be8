// The formats that have a setting on each line: properties, lists of variables, and what Kafka's
// own tools print.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "harness/systems/broker/assess/input/settings_file.h"

namespace faultline::harness::assess {

/// As in Java, the last line wins if a name is repeated. Errors: as parse_properties().
Result<SettingsFile> read_properties(std::string_view name, std::string_view text);

/// Returns whether `text` is a file for `docker --env-file`, a shell script that exports variables,
/// or the output of `env`.
bool is_list_of_variables(std::string_view text);

/// Returns each NAME=VALUE in a script, a command or a list. Skips other words and comments. The
/// last assignment to a name wins.
std::vector<Statement> assignments_in(std::string_view text, std::size_t first_line);

/// Returns whether `text` is the output of `kafka-topics --describe`, of `kafka-configs
/// --describe`, or of both.
bool is_tool_output(std::string_view text);
SettingsFile read_tool_output(std::string_view text);

}  // namespace faultline::harness::assess
