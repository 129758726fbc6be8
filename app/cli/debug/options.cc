// Defines the options and the help of `debug`.
#include <CLI/CLI.hpp>

#include "app/cli/commands.h"
#include "app/cli/debug/debug.h"
#include "app/cli/debug/session.h"
#include "cli/testing/consent.h"

namespace faultline::cli {

void add_debug_command(CLI::App& app, CommandLine& line,
                       std::vector<const harness::System*> systems) {
  auto& options = line.keep<DebugOptions>();
  options.failure.program = {line.program, std::move(systems)};
  CLI::App* sub = app.add_subcommand(
      "debug", "Replay a failure of your application, and stop it for a shell or a debugger");
  sub->add_option("FAILURE", options.failure.path, "A report.html, its folder, or a saved failure")
      ->required();
  sub->add_option("--step", options.step, "Stop before this step of the failure's chain")
      ->check(CLI::Range(1, 10'000))
      ->type_name("N")
      ->capture_default_str();

  const auto choose = [&](const std::string& name) {
    options.debugger = name == "jdwp" ? harness::Debugger::jdwp : harness::Debugger::debugpy;
  };
  CLI::Option* debugger = sub->add_option_function<std::string>(
                                 "--debugger", choose,
                                 "Load this debugger into the program: for Python, or for the JVM")
                              ->check(CLI::IsMember({"debugpy", "jdwp"}));
  sub->add_option_function<std::uint16_t>(
         "--port", [&](const std::uint16_t& port) { options.port = port; },
         "The loopback port that `attach` opens, or 0 for any; default: 5678 or 5005")
      ->type_name("N")
      ->needs(debugger);
  sub->add_flag(consent_option, options.failure.allows_commands,
                "Run the commands stored in a report without asking");

  sub->footer("Commands at the prompt:\n" + std::string(debug_commands_help) +
              "Guide: docs/guides/applications/debugging.md\n"
              "Exit status: 0 the session has ended, 1 the failure does not occur, 2 bad usage or "
              "file, 5 internal error.");
  sub->callback([&] { line.command = [&] { return debug(options); }; });
}

}  // namespace faultline::cli
