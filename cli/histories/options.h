// Options and help of the commands for recorded histories: check, convert.
#pragma once

#include "cli/common/command_line.h"

namespace faultline::cli {

void add_history_commands(CLI::App& app, CommandLine& line);

}  // namespace faultline::cli
