// The commands of the program as plain data. The manual and the shell completion read this tree,
// and options.cc fills it from the parser, so a new command or option appears in both without
// further work.
#pragma once

#include <string>
#include <vector>

namespace faultline::cli {

struct OptionDescription {
  /// Names such as "-b" and "--bootstrap". A positional argument has none.
  std::vector<std::string> names;
  std::string value;  // The value's placeholder, such as "DIR". It is empty for a flag.
  std::vector<std::string> choices;  // The allowed values, if the parser knows them.
  std::string help;
  std::string default_value;
  std::string environment_variable;
  bool is_required = false;
  bool takes_many = false;
};

struct CommandDescription {
  std::string name;
  std::string summary;
  std::string notes;  // The text that --help prints after the options.
  std::vector<OptionDescription> options;
  std::vector<CommandDescription> subcommands;
  bool needs_subcommand = false;
};

}  // namespace faultline::cli
