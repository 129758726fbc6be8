// Defines the options and the help of `init`.
#include <CLI/CLI.hpp>

#include "app/cli/commands.h"
#include "app/cli/init/init.h"
#include "cli/common/shared_options.h"

namespace faultline::cli {

void add_init_command(CLI::App& app, CommandLine& line) {
  auto& options = line.keep<InitOptions>();
  options.program = line.program;
  CLI::App* sub = app.add_subcommand(
      "init",
      "Write faultline.toml for `app`, from your Compose file and from watching your program");
  sub->add_option("COMMAND", options.command,
                  "The command that starts your application, after --.\n"
                  "Without it, the test has all services that the Compose file builds")
      ->type_name("");

  CLI::Option* compose =
      sub->add_option(
             "--compose,-f", options.compose_files,
             "A Compose file. Can be repeated; default: compose.yaml or docker-compose.yml\n"
             "with its override file, or else wherever the project keeps one")
          ->type_name("FILE")
          ->allow_extra_args(false);
  sub->add_flag("--no-compose", options.no_compose, "Read no Compose file")->excludes(compose);
  sub->add_option("--service", options.service,
                  "The service of the Compose file that is your application")
      ->type_name("NAME")
      ->needs("COMMAND");
  sub->add_option("--profile", options.profiles,
                  "Also take the services of this profile. Can be repeated")
      ->type_name("NAME")
      ->allow_extra_args(false);
  sub->add_option("--env", options.variables,
                  "Set a variable for the application. The file gets its value")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
  sub->add_option("--with", options.with, "A further server, as for `app`. Can be repeated")
      ->type_name("SERVER")
      ->allow_extra_args(false);
  sub->add_option("--sample", options.sample,
                  "An input record, or a file with one or with its Avro or JSON Schema;\n"
                  "default: search this folder")
      ->type_name("RECORD");
  sub->add_option("--reads", options.reads, "The input, as for `app`; default: find it")
      ->type_name("INPUT");
  sub->add_option("--writes", options.writes,
                  "An output, as for `app`. Can be repeated; default: find them")
      ->type_name("OUTPUT")
      ->allow_extra_args(false);
  sub->add_option("--check", options.checks,
                  "An invariant, as SERVER:QUERY or sh:COMMAND. Can be repeated")
      ->type_name("QUERY")
      ->allow_extra_args(false);
  sub->add_option("--setup", options.setup,
                  "A step that prepares a server, as for `app`. Can be repeated")
      ->type_name("STEP")
      ->allow_extra_args(false);
  sub->add_option("--run-time", options.run_time_ns,
                  "The real time that one run of the application may take; default: 2m")
      ->type_name("TIME")
      ->transform(as_nanoseconds());
  sub->add_option("--name", options.name,
                  "The name of the test; for several services, default: that of this folder")
      ->type_name("NAME");
  sub->add_flag("--no-watch", options.no_watch, "Do not run the application");
  sub->add_flag("--print", options.print, "Print the file instead of writing it");
  sub->add_flag("--force", options.force, "Overwrite an existing faultline.toml without asking");

  sub->footer(
      "Example: faultline init -- java -jar billing.jar\n"
      "Your application runs a few times in the simulator. No image is pulled or "
      "run.\n"
      "Guide: docs/tutorials/quick-start.md.\n"
      "Exit status: 0 the test is complete (or --no-watch), 6 the file lacks something,\n"
      "2 bad usage, a bad Compose file, or the file exists, 130 interrupted.");
  sub->callback([&] { line.command = [&] { return init_project(options); }; });
}

}  // namespace faultline::cli
