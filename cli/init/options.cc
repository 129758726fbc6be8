// Defines the options and the help of `init`.
#include <CLI/CLI.hpp>

#include "cli/commands.h"
#include "cli/init/init.h"

namespace faultline::cli {

void add_init_command(CLI::App& app, CommandLine& line) {
  auto& options = line.keep<InitOptions>();
  options.program = line.program;
  CLI::App* sub = app.add_subcommand(
      "init",
      "Write faultline.toml for `app`, from your Compose file and from watching your program");
  sub->add_option("COMMAND", options.command, "The command that starts your application, after --")
      ->required()
      ->type_name("");

  CLI::Option* compose =
      sub->add_option(
             "--compose,-f", options.compose_files,
             "A Compose file. Can be repeated; default: compose.yaml or docker-compose.yml\n"
             "with its override file, here or in one folder below")
          ->type_name("FILE")
          ->allow_extra_args(false);
  sub->add_flag("--no-compose", options.no_compose, "Read no Compose file")->excludes(compose);
  sub->add_option("--service", options.service,
                  "The service of the Compose file that is your application")
      ->type_name("NAME");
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
  sub->add_option(
         "--sample", options.sample,
         "An input record in JSON, or its Avro or JSON Schema; default: search this folder")
      ->type_name("FILE")
      ->check(CLI::ExistingFile.description(""));
  sub->add_option("--name", options.name, "The name of the test; default: that of this folder")
      ->type_name("NAME");
  sub->add_flag("--no-watch", options.no_watch, "Do not run the application");
  sub->add_flag("--print", options.print, "Print the file instead of writing it");
  sub->add_flag("--force", options.force, "Overwrite an existing faultline.toml without asking");

  sub->footer(
      "Example: faultline init -- java -jar billing.jar\n"
      "Your application runs a few times in the simulator, without faults. No image is pulled or "
      "run.\n"
      "Guide: docs/applications/quick-start.md.\n"
      "Exit status: 0 the file is written, 2 bad usage, a bad Compose file, or the file exists.");
  sub->callback([&] { line.command = [&] { return init_project(options); }; });
}

}  // namespace faultline::cli
