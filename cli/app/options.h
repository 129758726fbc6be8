// Options and help of `faultline app`.
#pragma once

#include "cli/common/command_line.h"

namespace faultline::cli {

void add_app_command(CLI::App& app, CommandLine& line);

}  // namespace faultline::cli
