#include "cli/program.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>

#include "cli/commands.h"
#include "cli/testing/options.h"
#include "harness/programs/history/system.h"
#include "harness/programs/presets.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/operations/system.h"
#include "harness/systems/zookeeper/system.h"
#include "version.inc"

namespace faultline::cli {
namespace {

// Groups the commands in --help under headings that name the user's goal.
void sort_commands(CLI::App& app) {
  const auto list = [&](const char* heading, std::initializer_list<const char*> names) {
    for (const char* name : names) app.get_subcommand(name)->group(heading);
  };
  list("Test your application or your Kafka",
       {"init", "app", "debug", "assess", "verify", "conformance", "doctor"});
  list("Simulate scenarios, and explain failures",
       {"run", "shrink", "why", "report", "known-bugs", "hunt", "drive"});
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

void add_all_commands(CLI::App& app, CommandLine& line, const std::optional<AppPart>& part) {
  app.description(
      "Faultline: a deterministic simulator, with a Kafka-compatible broker and a "
      "ZooKeeper-compatible service");
  app.set_version_flag("--version", version_text());

  const std::vector<const harness::System*> systems{
      part ? part->system : &harness::kafka_system(), &harness::zookeeper_system(),
      &harness::operations_system(), &harness::programs_system()};
  // The groups of --help come in the order of their first commands, which is the README's.
  add_testing_commands(app, line, systems);
  add_history_commands(app, line);
  add_cluster_commands(app, line);
  add_node_commands(app, line);
  add_admin_commands(app, line);
  add_client_commands(app, line);
  add_zookeeper_commands(app, line);
  if (part) {
    part->add_commands(app, line, systems);
  } else {
    add_absent_command(app, line, "init", "Set up the test of your application");
    add_absent_command(app, line, "app", "Test your application under faults");
    add_absent_command(app, line, "debug", "Replay a failure of your application");
  }
  add_assess_command(app, line);
  add_verify_command(app, line);
  add_conformance_command(app, line);
  add_doctor_command(app, line);
  add_reference_commands(app, line, systems, part ? part->project_file_schema : nullptr);

  sort_commands(app);
}

}  // namespace

void add_absent_command(CLI::App& app, CommandLine& line, const std::string& name,
                        const std::string& summary) {
  CLI::App* sub = app.add_subcommand(name, summary + " (not in this build)")->prefix_command();
  sub->set_help_flag();
  sub->footer(std::string(harness::how_to_get_app));
  sub->callback([&line, name] {
    line.command = [name] {
      fmt::print(stderr, "faultline: `{}` is not in this build. {}\n", name,
                 harness::how_to_get_app);
      return ExitCode::usage;
    };
  });
}

int run_faultline(int argc, char** argv, const std::optional<AppPart>& part) {
  return run_program(argc, argv,
                     [&](CLI::App& app, CommandLine& line) { add_all_commands(app, line, part); });
}

}  // namespace faultline::cli
