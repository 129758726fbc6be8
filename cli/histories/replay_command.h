// The parts of the command in a history's report, whose reader lacks the author's folders.
#pragma once

#include <string>
#include <vector>

#include "cli/histories/check.h"
#include "cli/histories/check_file.h"

namespace faultline::cli {

/// Returns the base names, with as many folders as it takes to tell merged files apart.
std::vector<std::string> portable_names(const std::vector<std::string>& paths);

/// Returns the options that decide the verdict, including those from a manifest, each after a
/// blank. It lacks the consent to run a property's command, which only the reader can give.
std::string replay_options(const FileTask& task, const CheckOptions& options);

/// Returns the command that checks `files` in the reader's current folder.
std::string replay_command(const FileTask& task, const std::vector<std::string>& files);

}  // namespace faultline::cli
