// Options and help of `faultline app` and `faultline doctor`.
#pragma once

#include "cli/common/command_line.h"

namespace faultline::cli {

void add_app_command(CLI::App& app, CommandLine& line);
void add_doctor_command(CLI::App& app, CommandLine& line);

}  // namespace faultline::cli
