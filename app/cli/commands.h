// These functions add the commands of `app/` to the command line of `faultline`. Each is defined in
// the options.cc of its folder.
#pragma once

#include "cli/common/command_line.h"

namespace faultline::harness {
class System;
}

namespace faultline::cli {

void add_app_command(CLI::App& app, CommandLine& line);
void add_debug_command(CLI::App& app, CommandLine& line,
                       std::vector<const harness::System*> systems);
void add_init_command(CLI::App& app, CommandLine& line);

}  // namespace faultline::cli
