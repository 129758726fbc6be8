// Options and help of the commands for one node and its data directory: broker, format, salvage, key.
#pragma once

#include "cli/common/command_line.h"

namespace faultline::cli {

void add_node_commands(CLI::App& app, CommandLine& line);

}  // namespace faultline::cli
