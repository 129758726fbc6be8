#include "cli/testing/drive/drive_result.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "cli/testing/run_findings.h"
#include "harness/campaign/watchdog.h"
#include "harness/report/real_run.h"
#include "harness/scenario/scenario_file.h"
#include "harness/steps/driver.h"

namespace faultline::cli {
namespace {

RunFindings findings_without_replay(const RunInput& input, const RunTotals& totals) {
  const harness::Scenario& scenario = input.failure.scenario;
  RunFindings findings{.output = {.metrics = totals.campaign.rows(totals.seconds),
                                  .conditions = scenario.system->reporting().conditions(scenario)}};
  if (const harness::SeedReport* shown = totals.campaign.seed_to_show())
    findings.output.show(totals.campaign, *shown, input.failure);
  return findings;
}

// Many examples are too short for the checks. A check that is broken is an error instead.
bool is_too_short(const reports::Conclusion& conclusion, const harness::SeedReport& report) {
  if (conclusion.outcome() != reports::Outcome::no_verdict)
    return conclusion.outcome() == reports::Outcome::tested_nothing;
  return std::ranges::all_of(report.counts, [](const checkers::AnomalyCount& count) {
    return !count.failure || harness::proves_nothing(count.anomaly);
  });
}

}  // namespace

nlohmann::ordered_json finished_json(const RunOptions& options, const RunInput& input,
                                     const harness::SeedAnswer& answer, double seconds) {
  const harness::Scenario& scenario = input.failure.scenario;
  const std::uint64_t seed = input.failure.seed;
  RunTotals totals{harness::Campaign(scenario), seconds};
  totals.campaign.add(answer.report);
  totals.answers[seed] = answer;
  reports::Conclusion conclusion = conclusion_of(options, input, totals);

  // A report repeats the run, which would hang again.
  const bool has_hung = answer.report.crash_signal == harness::watchdog_signal;
  RunFindings findings = (options.out.empty() && can_replay(scenario)) || has_hung
                             ? findings_without_replay(input, totals)
                             : findings_of(options, input, totals, conclusion);
  const std::string& page =
      findings.failure_page.empty() ? findings.real_page : findings.failure_page;
  if (page.empty()) findings.output.command.clear();  // No file has the scenario.

  nlohmann::ordered_json result = totals.campaign.json(conclusion, seconds);
  add_findings(findings, result);
  return {{"status", static_cast<int>(conclusion.exit_code())},
          {"too_short", is_too_short(conclusion, answer.report)},
          {"headline", conclusion.headline()},
          {"text", conclusion.headline() + "\n" + findings.output.text(nullptr, options.verbose)},
          {"scenario", fmt::format("# seed {}\n{}", seed, write_scenario(scenario))},
          {"report", page.empty() ? nlohmann::ordered_json() : nlohmann::ordered_json(page)},
          {"result", std::move(result)}};
}

}  // namespace faultline::cli
