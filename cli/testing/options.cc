#include "cli/testing/options.h"

#include <CLI/CLI.hpp>

#include "cli/common/shared_options.h"
#include "cli/testing/consent.h"
#include "cli/testing/drive/drive.h"
#include "cli/testing/hunt.h"
#include "cli/testing/known_bugs.h"
#include "cli/testing/main.h"
#include "cli/testing/real_runs.h"
#include "cli/testing/report.h"
#include "cli/testing/run.h"
#include "cli/testing/shrink.h"
#include "cli/testing/why.h"
#include "harness/real/own_servers.h"
#include "harness/system.h"

namespace faultline::cli {
namespace {

// Adds the options that modify the scenario from the file. Only Kafka scenarios have the key
// `like`.
void add_changes(CLI::App& sub, const TestProgram& program, std::vector<std::string>& settings,
                 std::vector<std::string>& bugs, std::string& cluster) {
  const std::string heading = "Changes to the scenario";
  CLI::Option* set =
      add_set_option(sub, settings,
                     "Override a value of the scenario: duration=10s, fault[0].at=2s")
          ->group(heading);

  if (program.systems.front()->catalog().name == "kafka") {
    const auto set_profile = [set](const std::string& name) { set->add_result("like=" + name); };
    sub.add_option_function<std::string>("--like", set_profile,
                                         "The broker to simulate: kafka-4, kafka-3 or faultline")
        ->check(CLI::IsMember({"kafka-4", "kafka-3", "kafka", "faultline"}).description(""))
        ->trigger_on_parse()
        ->type_name("NAME")
        ->group(heading);
    sub.add_option("--cluster", cluster,
                   "Test the broker of this file's [cluster.program] instead "
                   "(docs/guides/testing/brokers.md)")
        ->type_name("FILE")
        ->group(heading);
  }

  sub.add_option("--bug", bugs, "Enable a known bug (see known-bugs --list)")
      ->type_name("NAME")
      ->allow_extra_args(false)
      ->group(heading);
}

void add_consent(CLI::App& sub, bool& allows_commands) {
  sub.add_flag(consent_option, allows_commands,
               "Run the commands stored in a report without asking");
}

void add_failure(CLI::App& sub, FailureArgument& failure,
                 const char* help = "A report.html, its folder, or a scenario") {
  sub.add_option("FAILURE", failure.path, help)->required();
  sub.add_option_function<std::uint64_t>(
         "--seed", [&](const std::uint64_t& seed) { failure.seed = seed; },
         "The seed to run; default: the scenario's '# seed N' line, or 1")
      ->type_name("N");
  add_consent(sub, failure.allows_commands);
  add_changes(sub, failure.program, failure.settings, failure.bugs, failure.cluster);
}

void add_run(CLI::App& app, RunOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand(
      "run", "Run scenarios in the simulator or on real processes, and check the results");
  sub->add_option(
      "SCENARIO", options.scenarios,
      "A file (docs/guides/testing/scenarios.md), a built-in name, a folder of scenarios, or "
      "a report.html to replay");
  sub->add_flag("--list", options.list, "Print the names of the built-in scenarios")
      ->excludes("SCENARIO");
  sub->add_flag("--check-only", options.check_only, "Validate the scenario without running it");
  sub->add_flag(
      "--list-values", options.lists_values,
      "Print the limits, defaults and named values of the scenario's keys, as --set takes them");
  add_consent(*sub, options.allows_commands);

  add_seeds_options(
      *sub, [&](harness::SeedRange seeds) { options.seeds = seeds; },
      "seed 1, or that of the saved failure");
  add_jobs_option(*sub, options.jobs);
  sub->add_flag("--twice", options.twice,
                "Run every seed twice; if the two differ, show the first event that differs");
  sub->add_flag("--shrink", options.shrink,
                "Shrink the failure completely, as `shrink` does; default: for a few seconds");
  sub->add_flag("--no-shrink", options.no_shrink, "Report the failure as it was found")
      ->excludes("--shrink");
  set_heading(*sub, "Search",
              {"--seeds", "--seed", "--jobs", "--twice", "--shrink", "--no-shrink"});
  add_changes(*sub, options.program, options.settings, options.bugs, options.cluster);

  sub->add_flag("--verbose,-v", options.verbose,
                "Print all metrics, findings and faults; default: what fits one screen");
  sub->add_flag("--live", options.live,
                "For one seed: print a line for each change of state, such as a new leader");
  sub->add_option("--out", options.out,
                  "The folder for the reports; several seeds or files also get an index.html")
      ->type_name("DIR");
  sub->add_option("--trace", options.trace,
                  "Write every event of the run to this file (one seed only)")
      ->type_name("FILE");
  sub->add_option("--history", options.history,
                  "Write what the clients saw to this file, for `check` (one seed only)")
      ->type_name("FILE");
  set_heading(*sub, "Output", {"--verbose", "--live", "--trace", "--history"});

  sub->add_flag("--real", options.real,
                "Run the servers as real processes on loopback, in real time; does not replay")
      ->excludes("--twice", "--shrink", "--trace");
  sub->add_flag("--skip-unsupported", options.skips_unsupported,
                "With --real: leave out the faults and settings that need the simulator")
      ->needs("--real");
  set_heading(*sub, "Real processes", {"--real", "--skip-unsupported"});
  add_output_options(*sub, options.json, options.ci);
  sub->footer(
      "Exit status: 0 as expected, 1 safety violated, an expected failure did not occur, or "
      "nothing tested, 2 bad usage or file,\n"
      "3 liveness violated (no progress), 4 not deterministic, 5 a crash, or an output that was "
      "not written,\n"
      "6 no verdict: the clients, the history or a property were not checked, or a saved fault can "
      "no longer be injected,\n"
      "130 interrupted with no failure so far.");
  sub->callback([&, sub] {
    if (options.scenarios.empty() && !options.list) throw CLI::RequiredError("SCENARIO");
    if (options.real && sub->count("--jobs") > 0 && options.jobs > 1)
      throw CLI::ValidationError("--jobs", "real runs take turns, because they share this machine");
    command = [&] { return run(options); };
  });
}

void add_drive(CLI::App& app, DriveOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand(
      "drive", "Perform the steps that a property-based test chooses, over JSON lines");
  RunOptions& run = options.run;
  add_consent(*sub, run.allows_commands);
  sub->add_option("--hang-after", options.hang_after_ns,
                  "End a run that computes this long while no simulated time passes; default: 20s")
      ->transform(as_nanoseconds())
      ->type_name("TIME");
  add_changes(*sub, run.program, run.settings, run.bugs, run.cluster);
  sub->add_flag("--real", run.real,
                "Run the servers as real processes on loopback, in real time; does not replay");
  sub->add_flag("--skip-unsupported", run.skips_unsupported,
                "With --real: leave out the faults and settings that need the simulator")
      ->needs("--real");
  set_heading(*sub, "Real processes", {"--real", "--skip-unsupported"});
  sub->footer(
      "Each line of stdin is a request, and gets one line on stdout. Protocol: "
      "docs/reference/steps.md\n"
      "Exit status: 0 stdin has closed, whatever the verdicts, 2 bad usage, 5 a response was not "
      "written.");
  sub->callback([&] { command = [&] { return drive(options); }; });
}

void add_shrink(CLI::App& app, ShrinkOptions& options, Command& command) {
  CLI::App* sub =
      app.add_subcommand("shrink", "Reduce a failure to the smallest scenario that still fails");
  add_failure(*sub, options.failure,
              "A report.html, its folder, or a scenario. For a real run, a seed that fails alike "
              "is searched first");
  sub->add_option(
         "--rule", options.rule,
         "The failure to preserve: lost-write, crash, not-deterministic; default: the worst")
      ->type_name("NAME");
  sub->add_option("--out", options.out, "Where to write the scenario; default: NAME-seed-N.toml")
      ->type_name("FILE");

  sub->add_option(
         "--budget", options.budget_ns,
         "Stop after this time (10m), and keep the smallest scenario so far; default: no limit")
      ->transform(as_nanoseconds())
      ->type_name("TIME");
  sub->add_option("--tries", options.tries,
                  "The most seeds to try for each smaller scenario; a rare failure needs many")
      ->check(CLI::Range(1, 10'000))
      ->capture_default_str();
  add_jobs_option(*sub, options.jobs);
  add_output_options(*sub, options.json, options.ci);

  set_heading(*sub, "Search", {"--rule", "--budget", "--tries", "--jobs"});
  sub->footer(
      "Ctrl-C stops the search as well, and the smallest scenario so far is written.\n"
      "Exit status: 0 written, 1 the seed does not fail, or not by that rule, 2 bad usage or "
      "file,\n"
      "5 internal error, or an output that was not written, 6 the budget ended before the first "
      "run did, 130 interrupted.");
  sub->callback([&] { command = [&] { return shrink(options); }; });
}

void add_why(CLI::App& app, WhyOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("why",
                                     "Explain a failure: the faults that it needs, when it became "
                                     "inevitable, and its causal chain");
  add_failure(*sub, options.failure);
  sub->add_option("--rule", options.rule, "What to explain: lost-write, crash; default: the worst")
      ->type_name("NAME");

  sub->add_option("--budget", options.budget_ns,
                  "Stop after this time; 0s: the causal chain only; default: 2m")
      ->transform(as_nanoseconds())
      ->type_name("TIME");
  sub->add_option("--branches", options.branches, "The number of runs for each experiment")
      ->check(CLI::Range(1, 999))
      ->capture_default_str();

  sub->add_flag("--no-shrink", options.no_shrink,
                "Explain this exact run, without shrinking it first");
  sub->add_option("--out", options.out,
                  "Folder for the report; default: that of FAILURE, if its own run is explained")
      ->type_name("DIR");
  add_jobs_option(*sub, options.jobs);
  add_output_options(*sub, options.json, options.ci);

  set_heading(*sub, "Search", {"--rule", "--budget", "--branches", "--no-shrink", "--jobs"});
  sub->footer(
      "Ctrl-C ends the experiments, and prints the results so far. Guide: "
      "docs/guides/testing/causes.md\n"
      "Exit status: 0 explained, 1 the seed does not fail, or not by that rule, 2 bad usage or "
      "file,\n"
      "5 internal error, or an output that was not written, 130 interrupted.");
  sub->callback([&] { command = [&] { return why(options); }; });
}

void add_report(CLI::App& app, ReportOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand(
      "report",
      "Convert a report to text, JSON, JUnit XML, SVG, Graphviz or Perfetto, or index a folder");
  add_failure(*sub, options.failure,
              "A report.html, its folder, or a scenario; or a folder of such folders");
  sub->add_option("--format", options.format,
                  "Default: by the extension of --out, else text; for a folder of failures html")
      ->check(CLI::IsMember({"html", "text", "json", "junit", "svg", "dot", "perfetto", "github"}));
  sub->add_option("--out", options.out, "Default: stdout; index.html goes into its folder")
      ->type_name("FILE");
  set_heading(*sub, "Output", {"--format", "--out"});
  sub->footer(
      "Exit status: 0 written, whatever the verdict, 2 bad usage or file, 5 internal error, or the "
      "output was not written.\n"
      "Guide: docs/guides/testing/reports.md");
  sub->callback([&] { command = [&] { return report(options); }; });
}

void add_known_bugs(CLI::App& app, KnownBugsOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("known-bugs",
                                     "Enable each known bug, and see whether the checkers find it");
  sub->add_flag("--list", options.list, "List each bug, its mistake and the rule that detects it");
  add_seeds_options(
      *sub, [&](harness::SeedRange seeds) { options.seeds = seeds; }, "up to 1000 for each bug");
  sub->add_option("--clean", options.clean, "Seeds to run without the bug, which must all be valid")
      ->capture_default_str();
  sub->add_option("--only", options.only, "Test only this bug. Can be repeated")
      ->type_name("NAME")
      ->allow_extra_args(false);
  sub->add_option("--system", options.system,
                  "Only the bugs of this system, if the program tests several")
      ->type_name("NAME");
  sub->add_option("--folder", options.folder,
                  "A folder with one scenario for each bug; default: the built-in ones")
      ->type_name("DIR");
  add_jobs_option(*sub, options.jobs);
  add_output_options(*sub, options.json, options.ci);
  sub->footer(
      "Exit status: 0 each bug was found and all runs without it were valid, 1 otherwise, 2 bad "
      "usage or file,\n"
      "5 internal error, or an output that was not written, 130 interrupted.");
  sub->callback([&] { command = [&] { return known_bugs(options); }; });
}

void add_hunt(CLI::App& app, HuntOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand(
      "hunt", "Search for failures in generated scenarios; shrink and report each");
  sub->add_option("--budget", options.budget, "How long: 90s, 10m, 8h")
      ->type_name("TIME")
      ->capture_default_str();
  sub->add_option("--runs", options.runs, "Stop after this many runs")
      ->type_name("N")
      ->check(CLI::PositiveNumber);
  sub->add_flag("--first", options.first, "Stop at the first finding");
  sub->add_option("--focus", options.focus,
                  "Use only this scenario or built-in profile. Can be repeated")
      ->type_name("FILE")
      ->allow_extra_args(false);
  sub->add_option("--library", options.library,
                  "Test a client library: java, streams, librdkafka or franz-go")
      ->type_name("NAME");
  sub->add_option("--repeat-on", options.repeat_on,
                  "Repeat a library's findings on the real brokers of this cluster file")
      ->type_name("FILE");
  sub->add_option("--strategy", options.strategy, "random, swarm, novelty, or all of them mixed")
      ->capture_default_str();

  add_consent(*sub, options.allows_commands);
  add_changes(*sub, options.program, options.settings, options.bugs, options.cluster);
  sub->add_option("--seed", options.seed, "The hunt's seed; each seed gives a different hunt")
      ->transform([](const std::string& text) {
        return text == "random" ? std::to_string(random_seed()) : text;
      })
      ->type_name("N|random")
      ->capture_default_str();
  sub->add_option("--shard", options.shard, "Run shard I of N; combine the results with hunt merge")
      ->type_name("I/N");
  add_jobs_option(*sub, options.jobs);

  sub->add_option("--corpus", options.corpus,
                  "Where scenarios that reached new states are kept [OUT/corpus]")
      ->type_name("DIR");
  sub->add_option(
         "--shrink-runs", options.shrink_runs,
         "The most runs for shrinking a finding of episodes or of a library; 0 reports it as it is")
      ->type_name("N")
      ->capture_default_str();
  sub->add_flag("--no-reports", options.no_reports,
                "Only count findings: do not shrink them or write reports");

  CLI::App* merge = sub->add_subcommand("merge", "Merge the folders of several hunts");
  merge->add_option("DIR", options.shards, "The --out folder of each hunt")->required();
  for (CLI::App* each : {sub, merge}) {
    each->add_option("--out", options.out,
                     "The folder for findings and their index [hunt; for a shard hunt-I]")
        ->type_name("DIR");
    add_output_options(*each, options.json, options.ci);
    each->footer(
        "Exit status: 0 nothing was found, 1 a finding, or nothing was tested, 2 bad usage or "
        "file,\n"
        "5 internal error, or an output that was not written, 6 a run has no verdict, or a shard "
        "is unfinished or missing,\n"
        "130 interrupted with no finding so far.");
  }

  set_heading(*sub, "Search",
              {"--budget", "--runs", "--first", "--focus", "--library", "--strategy", "--seed",
               "--shard", "--jobs"});
  set_heading(*sub, "Output", {"--corpus", "--repeat-on", "--shrink-runs", "--no-reports"});

  CLI::App* list =
      sub->add_subcommand("list", "Print the built-in profiles, or the coverage probes");
  for (CLI::App* each : {sub, list}) {
    each->add_option(
            "--system", options.system,
            "Which system, if the program tests several; default: that of --focus or --bug")
        ->type_name("NAME");
  }
  list->add_option("WHAT", options.listed)
      ->required()
      ->check(CLI::IsMember({"profiles", "probes"}));

  sub->require_subcommand(0, 1);
  sub->callback([&, merge, list] {
    auto action = run_hunt;
    if (list->parsed()) action = list_for_hunt;
    if (merge->parsed()) action = merge_hunts;
    command = [&options, action] { return action(options); };
  });
}

}  // namespace

void add_testing_commands(CLI::App& app, CommandLine& line,
                          const std::vector<const harness::System*>& systems) {
  auto& run_options = line.keep<RunOptions>();
  auto& drive_options = line.keep<DriveOptions>();
  auto& shrink_options = line.keep<ShrinkOptions>();
  auto& why_options = line.keep<WhyOptions>();
  auto& report_options = line.keep<ReportOptions>();
  auto& hunt_options = line.keep<HuntOptions>();
  auto& known_bugs_options = line.keep<KnownBugsOptions>();

  const TestProgram program{line.program, systems};
  run_options.program = hunt_options.program = known_bugs_options.program = program;
  drive_options.run.program = program;
  shrink_options.failure.program = why_options.failure.program = report_options.failure.program =
      program;

  add_run(app, run_options, line.command);
  add_shrink(app, shrink_options, line.command);
  add_why(app, why_options, line.command);
  add_report(app, report_options, line.command);
  add_hunt(app, hunt_options, line.command);
  add_drive(app, drive_options, line.command);
  add_known_bugs(app, known_bugs_options, line.command);
}

}  // namespace faultline::cli

int faultline::harness::main(int argc, char** argv, const System& system) {
  return cli::run_program(argc, argv, [&](CLI::App& app, cli::CommandLine& line) {
    app.description("Tests one system in Faultline's deterministic simulator");
    cli::add_testing_commands(app, line, {&system});

    auto& serving = line.keep<cli::ServeOptions>();
    serving.program = {line.program, {&system}};
    CLI::App* serve =
        app.add_subcommand(serve_command, "Run one server of `run --real`")->group("");
    serve->add_option("SCENARIO", serving.scenario)->required();
    serve->add_option("SEED", serving.seed)->required();
    serve->add_option("SERVER", serving.server)->required();
    serve->callback([&] { line.command = [&] { return serve_node(serving); }; });
  });
}
