// The options and the help of `verify`.
#pragma once

#include "cli/common/command_line.h"

namespace faultline::cli {

void add_verify_command(CLI::App& app, CommandLine& line);

}  // namespace faultline::cli
