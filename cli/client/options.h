// Options and help of the commands that write and read records: produce, consume.
#pragma once

#include "cli/client/client_session.h"
#include "cli/common/command_line.h"

namespace faultline::cli {

/// -b and --timeout.
void add_client_options(CLI::App& sub, ClientOptions& options);

void add_client_commands(CLI::App& app, CommandLine& line);

}  // namespace faultline::cli
