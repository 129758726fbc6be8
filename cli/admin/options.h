// Options and help of the commands that administer a cluster: topic, group, transaction, config, leaders, reassign, quorum.
#pragma once

#include "cli/common/command_line.h"

namespace faultline::cli {

void add_admin_commands(CLI::App& app, CommandLine& line);

}  // namespace faultline::cli
