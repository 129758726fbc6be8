#include "cli/testing/run_seeds.h"

#include <fmt/format.h>

#include <cstdio>
#include <functional>
#include <optional>
#include <ranges>
#include <string>
#include <utility>

#include "cli/common/progress.h"
#include "cli/testing/real_runs.h"
#include "cli/testing/run_output.h"
#include "harness/campaign/encoding.h"
#include "harness/campaign/output_files.h"
#include "harness/report/artifact.h"
#include "harness/report/live.h"
#include "harness/report/real_run.h"
#include "harness/report/run_diagram.h"
#include "harness/run/run.h"

namespace faultline::cli {
namespace {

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

harness::WorkerOutput save_run_history(const std::string& path, const harness::RunResult& result) {
  const std::string text = result.history_text();
  const Result<> saved = text.empty() ? Error(Errc::not_found, "this run has recorded none")
                                      : harness::save_named_output(path, text);
  return {path, saved ? std::nullopt : std::optional(saved.error().detail)};
}

// If a failure will not be shrunk, the events of this very run explain it, which saves a run.
bool is_recorded_at_once(const RunOptions& options, const RunInput& input) {
  const bool is_costly = topology_of(input.failure.scenario).has_server_programs;
  return input.seeds.size() == 1 && can_replay(input.failure.scenario) && !options.twice &&
         (options.no_shrink || (is_costly && !options.out.empty()));
}

// A report takes a second run, which records the messages around the failure. With --no-shrink, a
// valid run of programs is reported from its first, unless it has too many messages to keep.
harness::SeedAnswer record_seed(const RunOptions& options, const RunInput& input,
                                std::uint64_t seed,
                                const std::function<void(const harness::RunResult&)>& save) {
  constexpr std::size_t messages_max = 20'000;
  harness::Failure failure = input.failure;
  failure.seed = seed;
  const bool has_programs = topology_of(failure.scenario).has_server_programs;
  const bool may_report =
      has_programs && options.no_shrink && !options.out.empty() && failure.hash.empty();
  harness::RunOptions observers = watching(options);
  observers.keep_trace = may_report;
  std::size_t messages = 0;
  harness::RecordedRun run = harness::record_in_this_process(
      failure.scenario, seed, observers,
      [&](Time) { return may_report && ++messages <= messages_max; });
  save(run.result);

  harness::SeedAnswer answer;
  answer.report = harness::report_of(run.result);
  if (!run.record.violations.empty() || has_programs) answer.record = run.record;
  if (may_report && messages <= messages_max && run.record.violations.empty() &&
      run.result.outcome == harness::RunResult::Outcome::valid) {
    const std::string folder = artifact_folder(options, input, seed);
    // After an error, the second run tries again and reports it.
    if (harness::write_artifact_of(folder, failure, *answer.record,
                                   harness::diagram_of_recorded(failure, std::move(run))))
      answer.artifact = harness::WorkerOutput{folder, std::nullopt};
  }
  return answer;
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
    answer =
        run_real_seed(failure, watching(options), options.out, artifact_name(input, seed), save);
  } else if (is_recorded_at_once(options, input)) {
    answer = record_seed(options, input, seed, save);
  } else {
    const harness::RunResult result = harness::run_scenario(scenario, seed, watching(options));
    save(result);
    answer.report = harness::report_of(result);
    if (options.twice) answer.report.divergence = divergence_of(scenario, seed, result.hash);
  }
  answer.history = std::move(history);
  return answer;
}

// Runs the input's seeds in worker processes. Ctrl-C stops the seeds but not the program.
RunTotals run_seeds(const RunOptions& options, const RunInput& input,
                    const Interruption& interruption) {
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
  harness::run_in_workers(
      input.seeds, options.real ? 1 : options.jobs,
      [&](std::uint64_t seed) { return harness::encode(run_seed(options, input, seed)); },
      {.on_result = take,
       .on_crash =
           [&](std::uint64_t seed, std::string how) {
             if (interruption.requested()) return;  // The signal also reaches the workers.
             harness::SeedReport report = harness::report_of_crash(seed, std::move(how));
             report.crash_signal = signals[seed];
             campaign.add(std::move(report));
           },
       .on_tick =
           [&] {
             if (!options.live) progress.show(campaign.size(), campaign.violations());
           },
       .enough = [&] { return interruption.requested(); },
       .on_signal = [&](std::uint64_t seed, int signal) { signals[seed] = signal; }});
  totals.seconds = progress.seconds();
  if (options.live) print_at_once(options, "\n");

  totals.interrupted = interruption.requested();
  totals.lacks_workers = campaign.size() != input.seeds.size() && !totals.interrupted;
  campaign.interrupt(input.seeds.size() - campaign.size());
  return totals;
}

}  // namespace

reports::Conclusion conclusion_of(const RunOptions& options, const RunInput& input,
                                  const RunTotals& totals) {
  reports::Conclusion conclusion = totals.campaign.conclusion(
      input.file, [&](std::uint64_t seed) { return command_for(options, input.file, seed); });
  if (totals.lacks_workers)
    conclusion.add_further(reports::Part::not_passed(
        "workers", reports::Outcome::error,
        fmt::format("only {} of {} seeds were run: no worker process is available",
                    totals.campaign.size(), input.seeds.size())));

  if (!options.history.empty()) conclusion.require_output("--history");
  const harness::SeedAnswer* answer = totals.answer_of(input.seeds.first);
  if (answer != nullptr && answer->history)
    conclusion.record_output("--history", answer->history->result());
  return conclusion;
}

RunTotals run_variants(const RunOptions& options, RunInput& input,
                       const Interruption& interruption) {
  if (!input.failure.hash.empty() || input.seeds.size() > 1)
    input.failure.scenario.retarget_from.reset();
  std::optional<RunTotals> totals = run_seeds(options, input, interruption);
  const harness::Scenario saved = input.failure.scenario;
  if (!saved.retarget_from) return *std::move(totals);
  // The file may have been copied from another checkout, and still name that one.
  for (const harness::ExternalProgram& program :
       saved.system->hosting().external_programs(saved) | std::views::take(1))
    fmt::print(stderr, "{} tests: {}\n", input.file,
               program.description.substr(0, program.description.find('\n')));

  double seconds = totals->seconds;
  for (const harness::Scenario& scenario : saved.system->targeting().retargeted(saved)) {
    const reports::Outcome so_far = conclusion_of(options, input, *totals).verdict();
    if (so_far != reports::Outcome::passed && so_far != reports::Outcome::no_verdict) break;
    RunInput variant = input;
    variant.failure.scenario = scenario;
    variant.failure.seed = 1;
    variant.seeds = {1, 1};
    RunTotals of_variant = run_seeds(options, variant, interruption);

    seconds += of_variant.seconds;
    if (conclusion_of(options, variant, of_variant).verdict() == reports::Outcome::no_verdict)
      continue;
    // A campaign refers to its scenario, which moves into `input`.
    input = std::move(variant);
    totals.emplace(RunTotals{harness::Campaign(input.failure.scenario), seconds,
                             of_variant.interrupted, of_variant.lacks_workers,
                             std::move(of_variant.answers)});
    if (of_variant.campaign.size() > 0) totals->campaign.add(of_variant.campaign.report(1));
    totals->campaign.interrupt(1 - totals->campaign.size());
  }
  return *std::move(totals);
}

}  // namespace faultline::cli
