// The arguments of `faultline assess`.
#pragma once

#include "cli/common/command_line.h"

namespace faultline::cli {

void add_assess_command(CLI::App& app, CommandLine& line);

}  // namespace faultline::cli
