// The entry point of a `faultline` that has everything. It takes the place of cli/main.cc.
#include "app/cli/app/project.h"
#include "app/cli/commands.h"
#include "app/model/queue_client.h"
#include "app/system.h"
#include "cli/program.h"

int main(int argc, char** argv) {
  using namespace faultline;

  // A run starts the clients of servers itself, so they do without the cost of parsing options.
  if ((argc == 3 || argc == 4) && std::string_view(argv[1]).ends_with("-client")) {
    if (const auto status = harness::run_client_command(argv[1], argv[2], argc == 4 ? argv[3] : ""))
      return *status;
  }

  const auto add_commands = [](CLI::App& app, cli::CommandLine& line,
                               const std::vector<const harness::System*>& systems) {
    cli::add_init_command(app, line);
    cli::add_app_command(app, line);
    cli::add_debug_command(app, line, systems);
  };
  return cli::run_faultline(
      argc, argv,
      cli::AppPart{&harness::application_system(), add_commands, cli::project_file_schema});
}
