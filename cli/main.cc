// This is the entry point of the `faultline` program, which has all families of commands.
#include <CLI/CLI.hpp>

#include "cli/commands.h"
#include "cli/testing/options.h"
#include "harness/app/model/queue_client.h"
#include "harness/app/system.h"
#include "harness/programs/history/system.h"
#include "harness/systems/operations/system.h"
#include "harness/systems/zookeeper/system.h"

namespace faultline::cli {
namespace {

// Groups the commands in --help under headings that name the user's goal.
void sort_commands(CLI::App& app) {
  const auto list = [&](const char* heading, std::initializer_list<const char*> names) {
    for (const char* name : names) app.get_subcommand(name)->group(heading);
  };
  list("Test your application or your Kafka",
       {"init", "app", "debug", "assess", "verify", "doctor"});
  list("Simulate scenarios, and explain failures",
       {"run", "shrink", "why", "report", "known-bugs", "hunt"});
  list("Check recorded histories", {"check", "convert"});
  list("Run servers", {"cluster", "broker", "zookeeper", "format", "key"});
  list("Repair a server's data directory", {"salvage", "stray", "recover"});
  list("Operate a cluster", {"health", "config", "leaders", "reassign", "unregister", "quorum"});
  list("Work with data", {"topic", "group", "transaction", "produce", "consume", "znode"});
  list("Control access", {"user", "acl", "quota"});
  list("Reference", {"reference"});
}

std::string version_text() {
  constexpr bool is_light_build = FAULTLINE_LIGHT;
  std::string text = "faultline " FAULTLINE_VERSION;
  if (is_light_build) text += " (lightly optimised; `./dev build --full` makes a faster program)";
  return text;
}

void add_all_commands(CLI::App& app, CommandLine& line) {
  app.description(
      "Faultline: a deterministic simulator, with a Kafka-compatible broker and a "
      "ZooKeeper-compatible service");
  app.set_version_flag("--version", version_text());

  add_init_command(app, line);
  add_app_command(app, line);
  add_assess_command(app, line);
  add_verify_command(app, line);
  add_doctor_command(app, line);
  const std::vector<const harness::System*> systems{
      &harness::application_system(), &harness::zookeeper_system(), &harness::operations_system(),
      &harness::programs_system()};
  add_debug_command(app, line, systems);
  add_testing_commands(app, line, systems);
  add_history_commands(app, line);
  add_cluster_commands(app, line);
  add_node_commands(app, line);
  add_admin_commands(app, line);
  add_client_commands(app, line);
  add_zookeeper_commands(app, line);
  add_reference_commands(app, line);

  sort_commands(app);
  add_removed_command(
      app, line, "bench",
      "the benchmarks are a program of their own; in the sources, run ./dev bench NAME");
}

}  // namespace
}  // namespace faultline::cli

int main(int argc, char** argv) {
  // A run starts the clients of servers itself, so they do without the cost of parsing options.
  if ((argc == 3 || argc == 4) && std::string_view(argv[1]).ends_with("-client")) {
    if (const auto status =
            faultline::harness::run_client_command(argv[1], argv[2], argc == 4 ? argv[3] : ""))
      return *status;
  }
  return faultline::cli::run_program(argc, argv, faultline::cli::add_all_commands);
}
