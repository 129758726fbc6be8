// The command in a history's report, for a reader who has only the report and that history.
#pragma once

#include <string>

#include "cli/histories/check.h"
#include "cli/histories/check_file.h"

namespace faultline::cli {

/// Returns the command that checks the files of `task` in the reader's current folder. It has the
/// options that decide the verdict, including those from a manifest. It lacks the consent to run a
/// property's command, which only the reader can give.
std::string replay_command(const FileTask& task, const CheckOptions& options);

}  // namespace faultline::cli
