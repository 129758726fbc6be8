#include "app/search/confirmation.h"

#include "app/explain/rules.h"
#include "app/plan/control_runs.h"

namespace faultline::harness {

bool is_excused_by_controls(AppSearch& search, const AppSearchOptions& options) {
  FailedRun& worst = *search.worst;
  worst.scenario = with_control_runs(worst.scenario);
  AppRunResult again =
      options.runner
          .run(worst.scenario, worst.seed, kept_of(options, worst.number),
               [&](const std::string& status) {
                 options.on_progress({search.runs, 0, std::nullopt, "a control run: " + status});
               })
          .whole;
  if (!again.has_failed()) return true;

  again.failing_batch = worst.result.failing_batch;
  worst.result = std::move(again);
  choose_failures(search, options);
  options.on_checkpoint(search);
  return false;
}

void use_control_runs(AppSearchOptions& options) {
  options.has_controls = true;
  SearchRunner& runner = options.runner;
  runner.run = [run = runner.run](const Scenario& scenario, auto&&... rest) {
    return run(with_control_runs(scenario), rest...);
  };
  runner.repeat = [repeat = runner.repeat](const Scenario& scenario, auto&&... rest) {
    repeat(with_control_runs(scenario), rest...);
  };
  runner.baseline = [baseline = runner.baseline](const Scenario& scenario,
                                                 const OnStatus& on_status) {
    return baseline(with_control_runs(scenario), on_status);
  };
  runner.threads = [threads = runner.threads](const Scenario& scenario, std::uint64_t seed) {
    return threads(with_control_runs(scenario), seed);
  };
}

std::vector<AppRunResult> doubting_changed_values(std::vector<AppRunResult> results) {
  AppRunResult& last = results.back();
  if (last.has_failed() && last.findings.front().rule == program_rules::wrong_value)
    last = {.outcome = AppOutcome::inconclusive,
            .doubts = {"a failure was not confirmed before the search ended: " +
                       last.findings.front().text()},
            .has_unconfirmed_failure = true};
  return results;
}

bool is_caused_by_copy(AppSearch& search, const AppSearchOptions& options) {
  for (const DistinctFailure& failure : search.failures) {
    const FailedRun& run = failure.example;
    if (options.is_interrupted() || run.result.starts.copied == 0) continue;

    AppRunResult repeated = run.result;
    options.runner.repeat(
        run.scenario, run.seed, repeated, kept_of(options, run.number),
        [&](const std::string& status) {
          options.on_progress({search.runs, 1, std::nullopt, "a replay: " + status});
        });
    search.is_deterministic = !repeated.diverges;
    search.difference = repeated.difference;
    if (repeated.diverges || repeated.diverges_from_copy) return repeated.diverges_from_copy;
  }
  return false;
}

void choose_failures(AppSearch& search, const AppSearchOptions& options) {
  if (!search.worst) return;
  if (!options.known.keeps_going)
    search.failures = {{*search.worst,
                        search.worst->result.failure_ids(),
                        search.first_failed_run,
                        {search.worst->number}}};
  for (DistinctFailure& one : search.failures) {
    if (options.has_controls) one.example.scenario = with_control_runs(one.example.scenario);
  }
  search.worst = search.failures.front().example;
}

KeptFiles kept_of(const AppSearchOptions& options, std::uint64_t number) {
  return {options.kept.paths, options.kept.folder + "/run-" + std::to_string(number)};
}

}  // namespace faultline::harness
