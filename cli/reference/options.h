// The commands that describe the program itself: `reference` and `complete`.
#pragma once

#include "cli/common/command_line.h"

namespace faultline::cli {

void add_reference_commands(CLI::App& app, CommandLine& line);

}  // namespace faultline::cli
