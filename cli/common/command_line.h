// The skeleton of a program with subcommands: it parses the arguments, runs the command that they
// name, and reports errors.
//
// Each family of commands has one function, in its options.cc, that adds its subcommands to the
// parser. Only those files and command_line.cc include the parser, because its header takes seconds
// to compile.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "reports/exit_code.h"

namespace CLI {
class App;
}  // namespace CLI

namespace faultline::cli {

/// The action that the arguments select.
using Command = std::function<ExitCode()>;

class CommandLine {
 public:
  /// The name by which the program was invoked. Every command that is printed for the user begins
  /// with this name.
  std::string program;
  std::string text;  // The program and its arguments, quoted for a shell.
  Command command;   // The selected subcommand sets this field.

  /// Returns default options for the parser to fill. The options live until the command has ended.
  template <class Options>
  Options& keep() {
    return *static_cast<Options*>(kept_.emplace_back(std::make_shared<Options>()).get());
  }

 private:
  /// These objects are not shared. shared_ptr<void> is used because it can destroy any type.
  std::vector<std::shared_ptr<void>> kept_;
};

/// Does all the work of a main(). The program's name in help and errors is the file name of
/// argv[0].
///
/// `add_commands` gives the parser its description and its subcommands.
/// Returns: the exit status.
int run_program(int argc, char** argv,
                const std::function<void(CLI::App&, CommandLine&)>& add_commands);

}  // namespace faultline::cli
