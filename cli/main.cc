// The program `faultline`: all families of commands.
#include <CLI/CLI.hpp>

#include "cli/admin/options.h"
#include "cli/bench.h"
#include "cli/client/options.h"
#include "cli/cluster/options.h"
#include "cli/histories/options.h"
#include "cli/node/options.h"
#include "cli/testing/options.h"

namespace faultline::cli {
namespace {

void add_bench(CLI::App& app, BenchOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("bench", "Measure, and print the figures with their goals and the machine's own limit");
  sub->add_option("NAME", options.name, "sim, broker, cluster, coordinators or checkers")
      ->required()
      ->check(CLI::IsMember({"sim", "broker", "cluster", "coordinators", "checkers"}));
  sub->add_option("--bootstrap", options.bootstrap, "coordinators: measure the empty cluster of three at HOST:PORT instead");
  sub->add_flag("--json", options.json, "Print the figures as JSON");
  sub->footer("Exit status: 0 measured, 2 bad usage, 5 internal error.");
  sub->callback([&] { command = [&] { return bench(options); }; });
}

void add_all_commands(CLI::App& app, CommandLine& line) {
  app.description("Faultline: a Kafka-compatible broker, born inside a deterministic simulator");
  app.set_version_flag("--version", "faultline " FAULTLINE_VERSION);
  add_testing_commands(app, line);
  add_history_commands(app, line);
  add_node_commands(app, line);
  add_admin_commands(app, line);
  add_cluster_commands(app, line);
  add_client_commands(app, line);
  add_bench(app, line.keep<BenchOptions>(), line.command);
}

}  // namespace
}  // namespace faultline::cli

int main(int argc, char** argv) { return faultline::cli::run_program(argc, argv, faultline::cli::add_all_commands); }
