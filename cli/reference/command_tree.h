// The commands of the program as plain data. The manual and the shell completion read this tree, and options.cc fills it from the
// parser, so a new command or option appears in both without further work.
#pragma once

#include <string>
#include <vector>

namespace faultline::cli {

struct OptionDescription {
  std::vector<std::string> names;    // "-b", "--bootstrap"; empty for a positional argument
  std::string value;                 // "DIR"; empty for a flag
  std::vector<std::string> choices;  // the only values that it takes, if the parser knows them
  std::string help;
  std::string default_value;
  std::string environment_variable;
  bool is_required = false;
  bool takes_many = false;
};

struct CommandDescription {
  std::string name;
  std::string summary;
  std::string notes;  // what --help prints after the options
  std::vector<OptionDescription> options;
  std::vector<CommandDescription> subcommands;
  bool needs_subcommand = false;
};

}  // namespace faultline::cli
