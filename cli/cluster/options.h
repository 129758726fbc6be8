// Options and help of `faultline cluster`.
#pragma once

#include "cli/common/command_line.h"

namespace faultline::cli {

void add_cluster_commands(CLI::App& app, CommandLine& line);

}  // namespace faultline::cli
