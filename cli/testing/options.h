// Options and help of the commands of the harness: run, shrink, why, report, known-bugs, hunt.
#pragma once

#include "cli/common/command_line.h"
#include "cli/testing/test_program.h"

namespace faultline::cli {

void add_testing_commands(CLI::App& app, CommandLine& line,
                          const std::vector<const harness::System*>& systems);

}  // namespace faultline::cli
