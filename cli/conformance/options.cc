// Defines the options and the help of `conformance`.
#include <CLI/CLI.hpp>

#include "cli/commands.h"
#include "cli/common/shared_options.h"
#include "cli/conformance/conformance.h"
#include "cli/testing/consent.h"

namespace faultline::cli {

void add_conformance_command(CLI::App& app, CommandLine& line) {
  auto& options = line.keep<ConformanceOptions>();
  options.program = line.program;
  CLI::App* sub = app.add_subcommand(
      "conformance", "Does your broker answer as Kafka does? Print a table of protocol tests");
  sub->add_option(
         "FILE", options.file,
         "A file whose [cluster.program] starts the broker (docs/guides/testing/brokers.md)")
      ->required();
  sub->add_option("--only", options.only,
                  "Run only this script or test, such as topics or test_offsets. Can be repeated")
      ->type_name("NAME")
      ->allow_extra_args(false);
  add_set_option(*sub, options.settings, "Override a value of the file: cluster.brokers=1");
  sub->add_option("--seed", options.seed, "It selects the versions of the requests, and the timing")
      ->capture_default_str();
  sub->add_flag(consent_option, options.allows_commands,
                "Run the commands stored in a report without asking");
  add_output_options(*sub, options.json, options.ci);
  sub->footer(
      "Exit status: 0 tests have run and none has failed, 1 a test has failed, 2 bad usage or "
      "file, 5 internal "
      "error,\n"
      "6 the broker did not start, no test has run, or a test had no verdict, 130 interrupted.");
  sub->callback([&] { line.command = [&] { return run_conformance(options); }; });
}

}  // namespace faultline::cli
