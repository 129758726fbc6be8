#include "cli/app/search.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "cli/common/interruption.h"
#include "cli/common/progress.h"
#include "harness/campaign/campaign.h"
#include "harness/campaign/worker_pool.h"
#include "harness/systems/kafka/programs/oracle.h"

namespace faultline::cli {
namespace {

// Runs are numbered: first the aimed ones, then the random ones.
class PlannedRuns {
 public:
  explicit PlannedRuns(const harness::FaultPlan& plan) : plan_(plan) {}

  bool is_aimed(std::uint64_t number) const { return number < plan_.aimed.size(); }
  const harness::Scenario& scenario(std::uint64_t number) const {
    return is_aimed(number) ? plan_.aimed[number].scenario : plan_.random;
  }
  std::uint64_t seed(std::uint64_t number) const {
    return harness::oracle_seed + (is_aimed(number) ? 0 : number - plan_.aimed.size() + 1);
  }
  harness::RunResult run(std::uint64_t number) const { return harness::run_scenario(scenario(number), seed(number)); }

 private:
  const harness::FaultPlan& plan_;
};

void add_run(KindResult& kind, const harness::SeedReport& report) {
  const bool has_failed = exit_code_of_run(report) != ExitCode::ok;
  if (report.ordered.empty() && !has_failed) return;  // the program never came to the request that its fault waited for
  ++kind.runs;
  if (!has_failed) kind.most_duplicated = std::max(kind.most_duplicated, figure_of(report, "records_duplicated"));
  if (has_failed && kind.failures++ == 0) kind.example = report;
}

// A loss is shown before any other failure.
bool is_worse(const harness::SeedReport& report, const harness::SeedReport& than) {
  const auto rank = [](const harness::SeedReport& one) {
    const bool is_safety = exit_code_of_run(one) == ExitCode::safety_violated;
    return is_safety                                              ? (figure_of(one, "records_lost") > 0 ? 3 : 2)
           : exit_code_of_run(one) == ExitCode::liveness_violated ? 1
                                                                  : 0;
  };
  return rank(report) > rank(than);
}

}  // namespace

std::uint64_t figure_of(const harness::SeedReport& report, std::string_view id) {
  const auto figure = std::ranges::find(report.figures, id, &harness::Figure::id);
  return figure == report.figures.end() ? 0 : figure->count;
}

ExitCode exit_code_of_run(const harness::SeedReport& report) {
  using enum harness::SeedReport::Outcome;
  if (report.outcome == valid) return ExitCode::ok;
  return report.outcome == internal   ? ExitCode::internal
         : report.outcome == liveness ? ExitCode::liveness_violated
                                      : ExitCode::safety_violated;
}

AppSearch search_app(const AppOptions& options, const harness::FaultPlan& plan, std::span<const harness::AimedKind* const> kinds,
                     double seconds_left) {
  const PlannedRuns runs(plan);
  const bool in_real_time = options.tested.real_time;
  const auto work = [&](std::uint64_t number) {
    harness::SeedReport report = harness::report_of(runs.run(number));
    if (number == 0 && !in_real_time && runs.run(number).hash != report.hash) report.divergence = "the hashes differ";
    return harness::to_json(report);
  };
  std::map<std::uint64_t, harness::SeedReport> reports;
  // After a failure the essential runs are still made, so that the table says which other kinds hold. Later ones do not count,
  // so that the result does not depend on which worker was faster.
  std::uint64_t wanted = std::min<std::uint64_t>(options.runs, UINT64_MAX / 2);
  std::uint64_t failures = 0;
  const auto take = [&](std::uint64_t number, harness::SeedReport report) {
    if (exit_code_of_run(report) != ExitCode::ok) {
      ++failures;
      wanted = std::min(wanted, std::max<std::uint64_t>(number + 1, in_real_time ? 0 : plan.essential));
    }
    reports.emplace(number, std::move(report));
  };
  const Interruption interruption;
  Progress progress("runs");
  const auto has_all = [&] {
    return static_cast<std::uint64_t>(std::distance(reports.begin(), reports.lower_bound(wanted))) == wanted;
  };
  // A slow program should not keep its user waiting for the rest of the table.
  const auto is_late = [&] { return !reports.empty() && progress.seconds() >= seconds_left / (failures > 0 ? 2 : 1); };
  const unsigned jobs = in_real_time ? 1 : options.jobs != 0 ? options.jobs : std::max(1u, std::thread::hardware_concurrency());
  harness::run_in_workers(
      {0, wanted - 1}, jobs, work,
      {.on_answer = [&](std::uint64_t number,
                        const std::string& answer) { take(number, harness::seed_report_from_json(answer)); },
       .on_crash = [&](std::uint64_t number,
                       std::string how) { take(number, harness::report_of_crash(runs.seed(number), std::move(how))); },
       .on_tick = [&] { progress.show(reports.size(), failures); },
       .enough = [&] { return interruption.requested() || has_all() || is_late(); }});

  AppSearch search{.kinds = {}, .worst = {}, .repeats = {}, .interrupted = interruption.requested()};
  for (const harness::AimedKind* kind : kinds) {
    const auto planned = std::ranges::count(plan.aimed, kind, &harness::AimedRun::kind);
    search.kinds.push_back({std::string(kind->name), std::string(kind->what), static_cast<std::uint64_t>(planned)});
  }
  search.kinds.push_back({"random", "several of these, at random moments", 1});
  for (const auto& [number, report] : reports) {
    if (number >= wanted) break;
    ++search.runs;
    if (number == 0 && !in_real_time) search.repeats = report.divergence.empty();
    const auto row =
        runs.is_aimed(number) ? std::ranges::find(kinds, plan.aimed[number].kind) - kinds.begin() : std::ssize(kinds);
    add_run(search.kinds[static_cast<std::size_t>(row)], report);
    if (exit_code_of_run(report) != ExitCode::ok && (!search.worst || is_worse(report, search.worst->report)))
      search.worst = {runs.scenario(number), report};
  }
  return search;
}

}  // namespace faultline::cli
