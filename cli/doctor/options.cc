// Defines the options and the help of `doctor`.
#include <CLI/CLI.hpp>

#include "cli/commands.h"
#include "cli/doctor/doctor.h"

namespace faultline::cli {

void add_doctor_command(CLI::App& app, CommandLine& line) {
  auto& as_json = line.keep<bool>();
  CLI::App* sub =
      app.add_subcommand("doctor", "Check that this machine lets Faultline run your programs");
  sub->add_flag("--json", as_json, "Print the result as JSON");
  sub->footer("Exit status: 0 ready, 1 the machine refuses something, 2 bad usage.");
  sub->callback([&] { line.command = [&] { return doctor(as_json); }; });
}

}  // namespace faultline::cli
