// `faultline reference manual`: generates faultline(1), a page for each command and its
// subcommands, and faultline-settings(5).
#pragma once

#include <string>

#include "cli/reference/command_tree.h"
#include "reports/exit_code.h"

namespace faultline::cli {

/// Writes the pages into `directory`, which exists.
ExitCode write_manual(const CommandDescription& program, const std::string& directory);

}  // namespace faultline::cli
