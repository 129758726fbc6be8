#include "cli/testing/run.h"

#include <fmt/format.h>

#include <chrono>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <ranges>

#include "base/shell_quote.h"
#include "cli/common/colour.h"
#include "cli/common/interruption.h"
#include "cli/common/progress.h"
#include "cli/testing/consent.h"
#include "cli/testing/failure_input.h"
#include "cli/testing/real_runs.h"
#include "cli/testing/run_output.h"
#include "cli/testing/scenario_input.h"
#include "cli/testing/shrink.h"
#include "cli/testing/why.h"
#include "harness/campaign/campaign.h"
#include "harness/campaign/encoding.h"
#include "harness/campaign/output_files.h"
#include "harness/campaign/own_process.h"
#include "harness/campaign/seed_answer.h"
#include "harness/campaign/seed_report.h"
#include "harness/campaign/worker_pool.h"
#include "harness/real/site.h"
#include "harness/report/artifact.h"
#include "harness/report/file_hashes.h"
#include "harness/report/index.h"
#include "harness/report/live.h"
#include "harness/report/real_run.h"
#include "harness/run/run.h"
#include "reports/explanation_text.h"
#include "reports/json_text.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

// One scenario of the command line.
struct RunInput {
  std::string file;          // The file name as the user gave it.
  harness::Failure failure;  // The scenario, plus the recorded run if the file is a report.
  harness::SeedRange seeds;
};

// The combined results of one scenario's seeds.
struct RunTotals {
  harness::Campaign campaign;
  double seconds = 0;
  bool interrupted = false;
  /// The answers that have more than a report: that of a single seed, and those of real runs.
  std::map<std::uint64_t, harness::SeedAnswer> answers{};

  const harness::SeedAnswer* answer_of(std::uint64_t seed) const {
    const auto found = answers.find(seed);
    return found == answers.end() ? nullptr : &found->second;
  }
  const harness::RunRecord* record_of(std::uint64_t seed) const {
    const harness::SeedAnswer* answer = answer_of(seed);
    return answer != nullptr && answer->record ? &*answer->record : nullptr;
  }
};

std::FILE* stream_for_people(const RunOptions& options) { return options.json ? stderr : stdout; }

void print_at_once(const RunOptions& options, const std::string& text) {
  std::FILE* to = stream_for_people(options);
  std::fputs(text.c_str(), to);
  std::fflush(to);
}

harness::RunOptions watching(const RunOptions& options) {
  if (!options.live) return {};
  return {.on_tick = [&options, view = harness::LiveView()](
                         const harness::Run& run, const harness::Deployment& deployment) mutable {
    print_at_once(options, view.changes(run, deployment));
  }};
}

// Describes where two runs of the seed diverge. Returns an empty string if they are equal.
std::string divergence_of(const harness::Scenario& scenario, std::uint64_t seed,
                          std::uint64_t expected_hash) {
  if (harness::run_scenario(scenario, seed).hash == expected_hash) return {};
  return harness::first_difference_of(scenario, seed);
}

std::string command_for(const RunOptions& options, const std::string& file,
                        const std::string& seed) {
  std::string command =
      shell_quote(options.program.name) + " run " + shell_quote(file) + " --seed " + seed;
  if (options.twice) command += " --twice";
  if (!options.cluster.empty()) command += " --cluster " + shell_quote(options.cluster);
  if (options.real) command += " --real";
  if (options.skips_unsupported) command += " --skip-unsupported";
  for (const std::string& setting : options.settings) command += " --set " + shell_quote(setting);
  for (const std::string& name : options.bugs) command += " --bug " + shell_quote(name);
  return command;
}

std::string command_for(const RunOptions& options, const std::string& file, std::uint64_t seed) {
  return command_for(options, file, std::to_string(seed));
}

std::string command_for_terminal(const RunOptions& options, const RunInput& input,
                                 std::uint64_t seed) {
  return command_for(options, input.file, seed) +
         consent_suffix(input.file, input.failure.scenario);
}

std::string artifact_name(const harness::Scenario& scenario, std::uint64_t seed) {
  return scenario.name + (scenario.real ? "-real" : "") + "-seed-" + std::to_string(seed);
}

std::string artifact_folder(const RunOptions& options, const harness::Scenario& scenario,
                            std::uint64_t seed) {
  return options.out + "/" + artifact_name(scenario, seed);
}

harness::WorkerOutput save_run_history(const std::string& path, const harness::RunResult& result) {
  const std::string text = result.history_text();
  const Result<> saved = text.empty() ? Error(Errc::not_found, "this run has recorded none")
                                      : harness::save_named_output(path, text);
  if (!saved) fmt::print(stderr, "no history: {}\n", saved.error().detail);
  return {path, saved ? std::nullopt : std::optional(saved.error().detail)};
}

bool is_recorded_at_once(const RunOptions& options, const RunInput& input) {
  return input.seeds.size() == 1 && can_replay(input.failure.scenario) && !options.twice &&
         (options.no_shrink || !options.out.empty()) &&
         topology_of(input.failure.scenario).has_server_programs;
}

// Runs one seed in a worker.
harness::SeedAnswer run_seed(const RunOptions& options, const RunInput& input, std::uint64_t seed) {
  const harness::Scenario& scenario = input.failure.scenario;
  std::optional<harness::WorkerOutput> history;
  const auto save = [&](const harness::RunResult& result) {
    if (!options.history.empty()) history = save_run_history(options.history, result);
  };

  harness::SeedAnswer answer;
  if (!can_replay(scenario)) {
    harness::Failure failure = input.failure;
    failure.seed = seed;
    failure.command = command_for(options, input.file, seed);
    answer =
        run_real_seed(failure, watching(options), options.out, artifact_name(scenario, seed), save);
  } else if (is_recorded_at_once(options, input)) {
    harness::RecordedRun run = harness::record_in_this_process(scenario, seed, watching(options),
                                                               [](Time) { return false; });
    save(run.result);
    answer = {.report = harness::report_of(run.result), .record = std::move(run.record)};
  } else {
    const harness::RunResult result = harness::run_scenario(scenario, seed, watching(options));
    save(result);
    answer.report = harness::report_of(result);
    if (options.twice) answer.report.divergence = divergence_of(scenario, seed, result.hash);
  }
  answer.history = std::move(history);
  return answer;
}

// Returns the failure of the displayed seed, after a few seconds of shrinking and explaining. With
// --shrink, the failure is shrunk as far as possible. With --out, its artifact is written.
harness::Failure failure_to_show(const RunOptions& options, const RunInput& input,
                                 const harness::SeedReport& report, const RunTotals& totals) {
  using enum harness::InvestigateOptions::Shrinking;
  const bool interrupted = totals.interrupted;
  harness::Failure failure = input.failure;
  if (report.seed != failure.seed)
    failure = {.scenario = failure.scenario,
               .seed = report.seed,
               .program = failure.program,
               .settings = failure.settings};
  failure.command = command_for(options, input.file, report.seed);
  if (!failure.hash.empty()) failure.recorded_hash = report.hash;
  if (!report.divergence.empty()) failure.rule = harness::failure::not_deterministic;

  // SIGKILL comes from the user, or from the kernel when memory runs out. In both cases, make only
  // the runs that the artifact needs.
  const bool killed = report.crash_signal == SIGKILL;
  if (killed && options.out.empty() && !options.shrink) return failure;

  // Shrinking is skipped if the input is a report or an artifact's explicit scenario, because
  // the user wants to see exactly that run. A tolerated loss is not shrunk either.
  const harness::Scenario& scenario = failure.scenario;
  const bool repeats =
      !failure.build.empty() || (scenario.chaos.families.empty() &&
                                 report.failed(scenario.expect.finding) && options.out.empty());
  const bool tolerated =
      report.outcome == harness::SeedReport::Outcome::valid && report.divergence.empty();
  const bool stays_unshrunk = repeats || tolerated || killed || options.no_shrink;

  harness::InvestigateOptions how{.must_fail = false, .jobs = options.jobs, .branches = 5};
  if (!options.out.empty()) how.out = artifact_folder(options, scenario, report.seed);
  // A report promises a replay, so its run is made again to see whether it diverges.
  if (options.out.empty()) how.record = totals.record_of(report.seed);
  if (options.shrink && !interrupted) {
    how.shrinking = to_the_end;
    how.budget = 2s;
  } else if (!stays_unshrunk && !interrupted) {
    how.shrinking = within_budget;
    how.budget = 4s;
    how.max_tries = 1;
  }

  std::fflush(stdout);
  Result<harness::Failure> known = investigate_in_terminal(failure, how);
  if (!known && how.shrinking == to_the_end) {
    fmt::print(stderr, "not shrunk: {}\n", known.error().detail);
    known = investigate_in_terminal(failure, {.out = how.out, .must_fail = false});
  }
  if (!known) fmt::print(stderr, "no report: {}\n", known.error().detail);
  return known ? *std::move(known) : std::move(failure);
}

bool can_write_artifacts(const RunOptions& options, const RunInput& first) {
  if (options.out.empty()) return true;
  std::vector<std::string> names;
  if (options.seeds && options.seeds->size() > 1) names.emplace_back("index.html");
  Result<> ready = harness::prepare_folder(options.out, names);

  const std::string of_run = artifact_folder(options, first.failure.scenario, first.seeds.first);
  if (ready && std::filesystem::exists(of_run)) ready = harness::prepare_artifact_folder(of_run);
  if (!ready) fmt::print(stderr, "--out {}\n", ready.error().detail);
  return ready.has_value();
}

// Reports whether the run matches the one on the report. It may differ, because a seed
// reproduces a run only with the same build.
std::vector<reports::Row> comparison_with_report(const harness::Failure& page,
                                                 const harness::SeedReport& report) {
  if (page.hash == fmt::format("0x{:016x}", report.hash))
    return {{"replay",
             fmt::format("this run matches the report, event for event (hash {})", page.hash)}};
  if (const std::vector<std::string> changed = harness::changed_files(page.read_files);
      !changed.empty())
    return {{"replay", "this run does NOT match the report, and its programs read other files"},
            {"changed", reports::first_names(changed, 5)}};
  if (page.build == reports::assets::build)
    return {{"replay",
             "this run does NOT match the report, although this build wrote it. A program, its "
             "files or its variables have changed, or it is not deterministic (--twice tells)"}};
  return {{"replay", "this run does NOT match the report, which was written by " + page.build},
          {"this program", std::string(reports::assets::build)}};
}

// The faults of a report wait for requests of the program as it was, so no edit of the scenario
// helps.
std::optional<std::string> fix_for_changed_program(const harness::Failure& page,
                                                   const harness::Campaign& campaign) {
  const harness::Scenario& scenario = page.scenario;
  if (page.hash.empty() || scenario.faults.empty() || topology_of(scenario).programs.empty() ||
      page.hash == fmt::format("0x{:016x}", campaign.report(page.seed).hash))
    return std::nullopt;
  return "The program has changed, and no longer reaches this fault. To test the new program, run "
         "`faultline app` again.";
}

ExitCode trace_seed(const RunOptions& options, const harness::Scenario& scenario,
                    std::uint64_t seed) {
  const Result<> written = harness::in_own_process([&] {
    return harness::write_trace(options.trace,
                                harness::run_scenario(scenario, seed, {.keep_trace = true}).trace);
  });
  if (written) return ExitCode::ok;
  std::fprintf(stderr, "no trace: %s\n", written.error().detail.c_str());
  return ExitCode::internal;
}

// Reads all scenarios before running any, and reports the errors in all of them. Errors:
// invalid_argument.
Result<std::vector<RunInput>> load_inputs(const RunOptions& options,
                                          const std::vector<FailureArgument>& files,
                                          const harness::RealSite& site) {
  const std::optional<harness::SeedRange>& seeds = options.seeds;
  if (const bool several_seeds = seeds && seeds->size() > 1; several_seeds || files.size() > 1) {
    const std::string advice =
        several_seeds ? ": one seed at a time, as in --seed 7" : ": one scenario at a time";
    if (!options.trace.empty())
      return Error(Errc::invalid_argument, "--trace " + options.trace + advice);
    if (!options.history.empty())
      return Error(Errc::invalid_argument, "--history " + options.history + advice);
    if (options.live) return Error(Errc::invalid_argument, "--live" + advice);
  }

  if (!options.history.empty()) TRY(check_named_output("--history", options.history));

  std::vector<RunInput> inputs;
  std::vector<std::string> problems;
  for (const FailureArgument& file : files) {
    Result<harness::Failure> input =
        options.check_only || options.lists_values ? read_failure(file) : load_failure(file);
    if (input && options.real) {
      if (const Result<> real = make_real(*input, file.path, site, options.skips_unsupported);
          !real)
        input = real.error();
    }
    if (input && (options.twice || options.shrink) && !can_replay(input->scenario))
      input = Error(
          Errc::invalid_argument,
          file.path +
              ": a run with real_time = true does not replay, so --twice and --shrink cannot work");
    if (input) {
      inputs.push_back(
          {file.path, *input, seeds.value_or(harness::SeedRange{input->seed, input->seed})});
    } else {
      problems.push_back(input.error().detail);
    }
  }

  if (!problems.empty())
    return Error(Errc::invalid_argument, fmt::format("{}", fmt::join(problems, "\n")));
  return inputs;
}

// Runs the input's seeds in worker processes. If `interruption` is set, Ctrl-C stops the seeds but
// not the program. Prints a message and returns nullopt if no worker process is available.
std::optional<RunTotals> run_seeds(const RunOptions& options, const RunInput& input,
                                   std::optional<Interruption>& interruption) {
  const harness::Scenario& scenario = input.failure.scenario;
  RunTotals totals{harness::Campaign(scenario)};
  harness::Campaign& campaign = totals.campaign;
  Progress progress(input.seeds.size());
  const bool replays = can_replay(scenario);
  const auto take = [&](std::uint64_t seed, const std::string& response) {
    harness::SeedAnswer answer;
    harness::decode(response, answer);
    if (input.seeds.size() == 1 || !replays) totals.answers[seed] = answer;
    campaign.add(std::move(answer.report));
  };
  std::map<std::uint64_t, int> signals;

  // Real runs take turns, because each would slow the other's servers down.
  const bool started = harness::run_in_workers(
      input.seeds, options.real ? 1 : options.jobs,
      [&](std::uint64_t seed) { return harness::encode(run_seed(options, input, seed)); },
      {.on_result = take,
       .on_crash =
           [&](std::uint64_t seed, std::string how) {
             harness::SeedReport report = harness::report_of_crash(seed, std::move(how));
             report.crash_signal = signals[seed];
             campaign.add(std::move(report));
           },
       .on_tick =
           [&] {
             if (!options.live) progress.show(campaign.size(), campaign.violations());
           },
       .enough = [&] { return interruption && interruption->requested(); },
       .on_signal = [&](std::uint64_t seed, int signal) { signals[seed] = signal; }});
  totals.seconds = progress.seconds();
  if (options.live) print_at_once(options, "\n");

  // The handler stays installed after the first signal, because the same signal may arrive again
  // for the process group.
  totals.interrupted = interruption && interruption->requested();
  if (!totals.interrupted) interruption.reset();

  if (!started || (campaign.size() != input.seeds.size() && !totals.interrupted)) {
    progress.say(fmt::format("only {} of {} seeds were run: no worker process is available",
                             campaign.size(), input.seeds.size()));
    return std::nullopt;
  }
  campaign.interrupt(input.seeds.size() - campaign.size());
  return totals;
}

// Runs a saved failure as it was saved, and then with its faults at other occurrences of their
// requests. `input` becomes the first variant that fails, or else one that has all its faults. A
// report, and any other scenario, is only run as it is.
std::optional<RunTotals> run_variants(const RunOptions& options, RunInput& input,
                                      std::optional<Interruption>& interruption) {
  const auto is_decided = [](const std::optional<RunTotals>& totals) {
    const ExitCode code = totals ? totals->campaign.exit_code() : ExitCode::internal;
    return code != ExitCode::ok && code != ExitCode::no_verdict;
  };
  if (!input.failure.hash.empty() || input.seeds.size() > 1)
    input.failure.scenario.retarget_from.reset();
  const bool catches_ctrl_c = interruption.has_value();
  std::optional<RunTotals> totals = run_seeds(options, input, interruption);
  const harness::Scenario saved = input.failure.scenario;
  if (!saved.retarget_from) return totals;
  // The file may have been copied from another checkout, and still name that one.
  for (const harness::ExternalProgram& program :
       saved.system->hosting().external_programs(saved) | std::views::take(1))
    fmt::print(stderr, "{} tests: {}\n", input.file,
               program.description.substr(0, program.description.find('\n')));

  double seconds = totals ? totals->seconds : 0;
  for (const harness::Scenario& scenario : saved.system->targeting().retargeted(saved)) {
    if (is_decided(totals)) break;
    if (catches_ctrl_c && !interruption) interruption.emplace();
    RunInput variant = input;
    variant.failure.scenario = scenario;
    variant.failure.seed = 1;
    variant.seeds = {1, 1};
    std::optional<RunTotals> of_variant = run_seeds(options, variant, interruption);
    if (!of_variant) return std::nullopt;

    seconds += of_variant->seconds;
    if (of_variant->campaign.exit_code() == ExitCode::no_verdict) continue;
    input = std::move(variant);
    totals.emplace(
        RunTotals{harness::Campaign(input.failure.scenario), seconds, of_variant->interrupted});
    if (of_variant->campaign.size() > 0) totals->campaign.add(of_variant->campaign.report(1));
    totals->answers = std::move(of_variant->answers);
    totals->campaign.interrupt(1 - totals->campaign.size());
  }
  return totals;
}

bool is_failure(ExitCode code) { return code != ExitCode::ok && code != ExitCode::interrupted; }

// A real run has been explained and reported by its worker, whatever its result.
void add_real_run(const RunOptions& options, const RunInput& input, const RunTotals& totals,
                  RunOutput& output, nlohmann::ordered_json& json) {
  const harness::SeedReport* shown = totals.campaign.seed_to_show();
  const std::uint64_t seed = shown != nullptr ? shown->seed : input.seeds.first;
  const harness::SeedAnswer* real = totals.answer_of(seed);
  harness::Failure failure{.scenario = input.failure.scenario, .seed = seed};
  if (real != nullptr) failure.explanation = real->explanation;
  failure.rule = failure.explanation.rule;
  if (shown != nullptr) {
    output.show(totals.campaign, *shown, failure);
    output.command = command_for_terminal(options, input, seed);
    output.is_real = true;
  }
  if (options.json && !failure.explanation.chain.empty()) json["why"] = explained_json(failure);
  if (real == nullptr) {
    if (shown != nullptr) output.notes.push_back({"no report", "the run's own process has died"});
    return;
  }

  if (!real->artifact) return;
  const std::string page = real->artifact->path + "/report.html";
  if (real->artifact->error) {
    output.notes.push_back({"no report", *real->artifact->error});
  } else {
    output.notes.push_back({"report", page});
    (shown != nullptr ? json["failure"] : json)["report"] = page;
    if (options.real && !failure.rule.empty())
      output.notes.push_back(
          {"find a seed", shell_quote(options.program.name) + " shrink " + shell_quote(page)});
  }
}

// Only a report has the logs of servers that are programs, so their run gets one in any case.
reports::Row report_of_valid_run(const RunOptions& options, const RunInput& input,
                                 const RunTotals& totals) {
  if (!topology_of(input.failure.scenario).has_server_programs)
    return {"no report",
            "nothing was found; `report` writes one for any run, and --history its history"};
  harness::Failure failure = input.failure;
  failure.seed = input.seeds.first;
  const Result<harness::Failure> written = investigate_in_terminal(
      failure, {.out = artifact_folder(options, failure.scenario, failure.seed),
                .must_fail = false,
                .record = totals.record_of(failure.seed)});
  return written ? reports::Row{"report", written->written_to + "/report.html"}
                 : reports::Row{"no report", written.error().detail};
}

// Builds the output for one scenario. Investigates the seed chosen for display, writes the
// requested files, and adds the results to `json`.
RunOutput output_of(const RunOptions& options, const RunInput& input, const RunTotals& totals,
                    nlohmann::ordered_json& json) {
  const harness::Campaign& campaign = totals.campaign;
  RunOutput output{.metrics = campaign.rows(totals.seconds)};
  output.conditions = input.failure.scenario.system->reporting().conditions(input.failure.scenario);
  if (!input.failure.hash.empty() && !totals.interrupted)
    output.notes = comparison_with_report(input.failure, campaign.report(input.failure.seed));

  if (const std::string fix = campaign.fix(); !fix.empty())
    output.cause =
        reports::fix_text(fix_for_changed_program(input.failure, campaign).value_or(fix));
  if (!can_replay(input.failure.scenario)) {
    add_real_run(options, input, totals, output, json);
    return output;
  }

  const harness::SeedReport* shown = campaign.seed_to_show();
  // A seed that behaved as expected is shown only if the user asked for that single seed, for an
  // artifact, or for shrinking.
  const bool asked = input.seeds.size() == 1 || !options.out.empty() || options.shrink;
  if (shown == nullptr && input.seeds.size() == 1 && !options.out.empty() && !totals.interrupted)
    output.notes.push_back(report_of_valid_run(options, input, totals));
  if (shown == nullptr || !(asked || is_failure(campaign.exit_code()))) return output;

  const auto began = std::chrono::steady_clock::now();
  const harness::Failure failure = failure_to_show(options, input, *shown, totals);
  output.show(campaign, *shown, failure);
  output.command = command_for_terminal(options, input, shown->seed);
  if (!failure.shrunk && failure.recorded_hash && shown->crash.empty()) {
    const bool is_repeated = *failure.recorded_hash == shown->hash;
    json["reproduced"] = is_repeated;
    if (!is_repeated)
      output.notes.push_back(
          {"diverged", "a second run of this seed differed; --twice shows where"});
  }

  if (options.json && !failure.explanation.chain.empty()) json["why"] = explained_json(failure);
  if (!failure.written_to.empty()) {
    const std::string page = failure.written_to + "/report.html";
    output.notes.push_back({"report", page});
    json["failure"]["report"] = page;
  }
  if (!options.shrink || !failure.shrunk) return output;

  const std::string file = options.out.empty()
                               ? shrunk_file_name(input.failure.scenario, shown->seed)
                               : failure.written_to + "/shrunk.toml";
  const Result<ShrunkFile> shrunk =
      save_shrunk(failure, file,
                  std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count());
  output.notes.push_back(
      {shrunk ? "shrunk" : "not shrunk", shrunk ? shrunk->file : shrunk.error().detail});
  if (shrunk) {
    output.details += "\n" + shrunk_text(*shrunk);
    output.command = shrunk->command;
    json["shrunk"] = shrunk_json(*shrunk);
  }
  return output;
}

bool has_campaign_report(const RunOptions& options, const RunInput& input) {
  return !options.out.empty() && input.seeds.size() > 1;
}

Result<> save_campaign(const RunOptions& options, const RunInput& input, const RunTotals& totals,
                       bool is_one_of_several) {
  reports::Overview overview =
      totals.campaign.overview(totals.seconds, command_for(options, input.file, "SEED"));
  // Files in different folders may have the same name.
  if (is_one_of_several) overview.name = input.file;
  return harness::save_overview(options.out, overview);
}

// Writes index.html and returns a row with its path or the error. Call this after the reports are
// written, because the page links to them. `saved` is the result of save_campaign().
reports::Row write_campaign_report(const RunOptions& options, const Result<>& saved) {
  const Result<> written = saved ? harness::write_index(options.out) : saved;
  return {written ? "campaign" : "no report",
          written ? options.out + "/index.html" : written.error().detail};
}

std::vector<reports::TestCase> cases_of(const RunOptions& options, const RunInput& input,
                                        const harness::Campaign& campaign) {
  return campaign.test_cases(
      input.file, [&](std::uint64_t seed) { return command_for(options, input.file, seed); });
}

ExitCode run_one(const RunOptions& options, RunInput input) {
  const harness::Scenario& scenario = input.failure.scenario;
  if (options.live) print_at_once(options, sampled_text(scenario, input.seeds.first) + "\n");
  std::optional<Interruption> interruption;
  if (input.seeds.size() > 1 || options.real) interruption.emplace();
  const std::optional<RunTotals> totals = run_variants(options, input, interruption);
  if (!totals) return ExitCode::internal;

  const harness::Campaign& campaign = totals->campaign;
  print_at_once(options, verdict_line(stream_for_people(options), campaign) + "\n");
  nlohmann::ordered_json json =
      options.json ? campaign.json(totals->seconds) : nlohmann::ordered_json();
  RunOutput output = output_of(options, input, *totals, json);
  if (has_campaign_report(options, input))
    output.notes.push_back(
        write_campaign_report(options, save_campaign(options, input, *totals, false)));
  if (options.verbose && !options.live && input.seeds.size() == 1)
    output.details.insert(0, "\n" + sampled_text(scenario, input.seeds.first));

  output.print(stream_for_people(options), options.verbose);
  if (options.json) fmt::print("{}\n", reports::json_text(json, 2));

  if (!options.trace.empty()) {
    if (const ExitCode traced = trace_seed(options, scenario, input.seeds.first);
        traced != ExitCode::ok)
      return traced;
  }
  return tell_ci(options.ci, scenario.name, cases_of(options, input, campaign), totals->seconds,
                 campaign.exit_code());
}

std::vector<std::string> warnings_of_several(const nlohmann::ordered_json& results) {
  std::vector<std::string> warnings;
  for (const nlohmann::ordered_json& result : results) {
    for (const nlohmann::ordered_json& warning : result.at("warnings"))
      warnings.push_back(result.at("file").get<std::string>() + ": " + warning.get<std::string>());
  }
  return warnings;
}

// Combines the results of the scenarios that were run. The failure is that of the first violation.
nlohmann::ordered_json json_of_several(const nlohmann::ordered_json& results,
                                       std::size_t scenario_count, ExitCode worst) {
  nlohmann::ordered_json json{{"as_expected", worst == ExitCode::ok},
                              {"exit_code", static_cast<int>(worst)},
                              {"violated", false},
                              {"warnings", warnings_of_several(results)},
                              {"scenarios_not_run", scenario_count - results.size()},
                              {"scenarios", results}};
  for (const nlohmann::ordered_json& result : results) {
    if (!result.at("violated").get<bool>()) continue;

    json["violated"] = true;
    if (result.contains("failure")) json["failure"] = result.at("failure");
    break;
  }
  return json;
}

// Prints a line for each scenario as soon as it ends. Then prints the total, and the command that
// repeats the worst result.
ExitCode run_several(const RunOptions& options, const std::vector<RunInput>& inputs) {
  std::FILE* to = stream_for_people(options);
  std::size_t width = 0;
  for (const RunInput& input : inputs) width = std::max(width, input.file.size());

  ExitCode worst = ExitCode::ok;
  std::string command;
  std::size_t as_expected = 0;
  std::size_t with_loss = 0;
  double seconds = 0;
  std::vector<reports::TestCase> cases;
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  Result<> saved;
  std::optional<Interruption> interruption;

  for (RunInput input : inputs) {
    interruption.emplace();
    const std::optional<RunTotals> totals = run_variants(options, input, interruption);
    if (!totals) return ExitCode::internal;

    const harness::Campaign& campaign = totals->campaign;
    print_at_once(options,
                  fmt::format("{:<{}}  {}\n", input.file, width, verdict_line(to, campaign)));
    nlohmann::ordered_json& json =
        all.emplace_back(options.json ? campaign.json(totals->seconds) : nlohmann::ordered_json());
    json["file"] = input.file;
    if (options.verbose || options.shrink || !options.out.empty() ||
        !can_replay(input.failure.scenario)) {
      const RunOutput output = output_of(options, input, *totals, json);
      if (options.verbose) output.print(to, true);
      print_at_once(options, options.verbose ? "\n" : reports::rows_text(output.notes));
    }

    if (has_campaign_report(options, input) && saved)
      saved = save_campaign(options, input, *totals, true);
    for (reports::TestCase& test : cases_of(options, input, campaign)) {
      test.name = input.file + ": " + test.name;
      cases.push_back(std::move(test));
    }

    const ExitCode code = campaign.exit_code();
    const harness::SeedReport* shown = campaign.seed_to_show();
    if (is_failure(code) && harness::worse_of(worst, code) != worst)
      command =
          command_for_terminal(options, input, shown != nullptr ? shown->seed : input.seeds.first);
    worst = harness::worse_of(worst, code);
    as_expected += code == ExitCode::ok ? 1 : 0;
    with_loss += campaign.impact().any() ? 1 : 0;
    seconds += totals->seconds;

    if (totals->interrupted) {
      if (all.size() < inputs.size()) worst = harness::worse_of(worst, ExitCode::interrupted);
      break;
    }
  }

  if (has_campaign_report(options, inputs.front()))
    print_at_once(options, reports::rows_text(std::vector{write_campaign_report(options, saved)}));
  Colour colour = worst == ExitCode::ok && with_loss == 0 ? Colour::green : Colour::yellow;
  if (is_failure(worst)) colour = Colour::red;
  fmt::print(to, "\n{}{}{}; {:.1f} s\n",
             coloured(to, colour,
                      fmt::format("{} of {} scenarios as expected", as_expected, inputs.size())),
             with_loss == 0 ? "" : fmt::format(", {} with loss", with_loss),
             interruption ? ", interrupted" : "", seconds);
  if (!command.empty())
    fmt::print(to, "To {}:\n{}\n",
               options.real ? "run the worst one again" : "replay the worst failure",
               coloured(to, Colour::plain, command));

  if (options.json)
    fmt::print("{}\n", reports::json_text(json_of_several(all, inputs.size(), worst), 2));
  return tell_ci(options.ci, "scenarios", cases, seconds, worst);
}

// Expands each folder argument into the scenarios below it. A report's folder is not expanded.
std::vector<FailureArgument> files_to_run(const RunOptions& options) {
  FailureArgument common{.program = options.program,
                         .settings = options.settings,
                         .bugs = options.bugs,
                         .cluster = options.cluster,
                         .allows_commands = options.allows_commands};
  if (options.seeds) common.seed = options.seeds->first;

  std::vector<FailureArgument> files;
  for (const std::string& name : options.scenarios) {
    std::error_code ignored;
    const bool is_artifact =
        failure_file(name) != name && std::filesystem::exists(failure_file(name), ignored);
    std::vector<std::string> paths =
        is_artifact ? std::vector<std::string>() : scenarios_in(options.program, name);
    common.is_from_folder = !paths.empty();
    if (paths.empty()) paths.push_back(name);
    for (const std::string& path : paths) files.emplace_back(common).path = path;
  }
  return files;
}

}  // namespace

ExitCode run(const RunOptions& options) {
  if (options.list) {
    list_built_in_scenarios(options.program);
    return ExitCode::ok;
  }

  const Result<std::unique_ptr<harness::SiteOwner>> site =
      options.real ? harness::SiteOwner::open() : std::unique_ptr<harness::SiteOwner>();
  const std::vector<FailureArgument> files = files_to_run(options);
  const Result<std::vector<RunInput>> inputs =
      site ? load_inputs(options, files, options.real ? (*site)->site() : harness::RealSite())
           : site.error();
  if (!inputs) {
    fmt::print(stderr, "{}\n", inputs.error().detail);
    return ExitCode::usage;
  }

  if (options.lists_values) {
    for (const harness::KeyValues& key : values_of_keys(inputs->front().failure.scenario)) {
      for (const harness::Node& value : key.values)
        fmt::print("{}={}\n", key.path, harness::value_text(value));
    }
    return ExitCode::ok;
  }
  if (options.check_only) {
    for (const FailureArgument& file : files) fmt::print("{}: a scenario\n", file.path);
    return ExitCode::ok;
  }

  for (const RunInput& input : *inputs) {
    if (!prepare_runs(input.failure.scenario)) return ExitCode::usage;
  }
  if (!can_write_artifacts(options, inputs->front()) || !prepare_ci(options.ci))
    return ExitCode::usage;

  // The output for a folder always has the same format, however many files the folder holds.
  const bool is_one_file = files.size() == 1 && files.front().path == options.scenarios.front();
  return is_one_file ? run_one(options, inputs->front()) : run_several(options, *inputs);
}

}  // namespace faultline::cli
