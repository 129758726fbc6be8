// Implements shell completion. The scripts for bash, zsh and fish only pass the command line to the
// program and show its output. So the three shells behave the same, and no script has to know the
// commands.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/reference/command_tree.h"

namespace faultline::cli {

struct Completion {
  std::string word;
  std::string help;  // A one-line description.
};

/// `line` begins with the program's name. Its last word is the one to complete; that word is empty
/// if `line` ends with a blank.
/// Returns: the subcommands, options or values that begin with that word. If there are none, the
/// shell offers file names.
std::vector<Completion> completions(const CommandDescription& program, std::string_view line);

}  // namespace faultline::cli
