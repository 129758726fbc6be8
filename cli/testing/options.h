// Options and help of the commands of the harness: run, shrink, why, report, known-bugs, hunt.
#pragma once

#include "cli/common/command_line.h"

namespace faultline::cli {

void add_testing_commands(CLI::App& app, CommandLine& line);

}  // namespace faultline::cli
