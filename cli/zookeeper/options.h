// Options and help of the commands of the ZooKeeper service: zookeeper, znode.
#pragma once

#include "cli/common/command_line.h"

namespace faultline::cli {

void add_zookeeper_commands(CLI::App& app, CommandLine& line);

}  // namespace faultline::cli
