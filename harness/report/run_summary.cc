#include "harness/report/run_summary.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "harness/campaign/campaign.h"
#include "harness/campaign/inherited_variables.h"
#include "harness/campaign/run_outcome.h"
#include "harness/campaign/seed_report.h"
#include "harness/campaign/tested_rows.h"
#include "harness/run/run.h"
#include "harness/scenario/sampling.h"
#include "harness/scenario/scenario_file.h"
#include "harness/why/explainer.h"
#include "harness/why/main_rule.h"
#include "reports/finding.h"
#include "reports/html/summary_outcome.h"
#include "reports/json_text.h"
#include "reports/statistics.h"
#include "reports/text.h"

namespace faultline::harness {
namespace {

// A replay must exit with the same status as the original run. So the replay's scenario expects the
// observed findings only if the original run met its expectation.
Expect expectation_from(const Expect& stated, const std::string& main,
                        const std::vector<checkers::AnomalyCount>& counts) {
  Expect shown;
  shown.finding = main;
  for (const checkers::AnomalyCount& count : counts) {
    if (!count.failure) continue;
    if (!stated.names(count.anomaly)) return {};
    if (count.anomaly != main && std::ranges::count(shown.also, count.anomaly) == 0)
      shown.also.push_back(count.anomaly);
  }
  return shown;
}

reports::Summary summary_of_setup(const Failure& failure, harness::Scenario sampled,
                                  harness::Expect expect) {
  sampled.expect = std::move(expect);
  reports::Summary summary{.name = sampled.name,
                           .explanation = failure.explanation,
                           .scenario = harness::write_scenario(sampled),
                           .seed = failure.seed,
                           .is_real = sampled.real.has_value(),
                           .settings = sampled.system->reporting().settings_in_words(sampled),
                           .origin = failure.origin,
                           .needs = failure.needs,
                           .command = failure.command,
                           .matrix = failure.matrix};
  if (summary.is_real && failure.as_run) summary.scenario_as_run = write_scenario(*failure.as_run);
  for (const std::string& setting : failure.settings)
    summary.settings.push_back("--set " + setting);
  for (const std::string& name : inherited_variables_of(sampled))
    summary.settings.push_back("needs the variable " + name);
  for (const std::string& name : sampled.bugs) {
    const Bug& known = *sampled.system->catalog().find_bug(name);
    summary.mistakes.push_back(
        fmt::format("{}: {} (right: {})", known.name, known.mistake, known.rule));
  }
  return summary;
}

// Returns what `run` concludes from this seed alone, if the scenario expects no finding.
reports::Conclusion conclusion_of_seed(Scenario scenario, const RunResult& result) {
  scenario.expect = {};
  Campaign campaign(scenario);
  campaign.add(report_of(result));
  return campaign.conclusion("", [](std::uint64_t) { return std::string(); });
}

reports::Facts covered_by(const harness::RunResult& result) {
  reports::Facts rows = reports::facts_of(tested_rows({{result.seed, report_of(result)}}));
  // One fault of the scenario may be hundreds of intervals in the history, one for each failed
  // read.
  std::erase_if(rows, [](const auto& row) { return row.first == reports::faults_label; });
  // The reads of the harness show nothing about the workload, but they are checked and drawn.
  const std::uint64_t all = result.history.operations.size();
  const std::uint64_t of_clients = result.log.vacuity.operations;
  for (auto& [label, text] : rows) {
    if (label == reports::operations_label && all > of_clients && of_clients > 0)
      text = fmt::format("{}: {} in which the harness asked for the end of a log, and {}", all,
                         all - of_clients, text);
  }
  for (const reports::Row& row : result.sampled.system->reporting().conditions(result.sampled))
    rows.emplace_back(row.label, row.text);
  std::vector<std::string> kinds;
  for (const harness::FaultCount& fault : result.ordered)
    kinds.push_back(fmt::format("{} {}", fault.count, fault.kind));
  if (!kinds.empty()) rows.emplace_back("injected", fmt::to_string(fmt::join(kinds, ", ")));
  if (result.sampled.real) return rows;
  rows.emplace_back("simulated",
                    fmt::format("{} events in {:.1f} s", result.events,
                                std::chrono::duration<double>(result.simulated).count()));
  return rows;
}

}  // namespace

checkers::Finding finding_to_report(const Failure& failure, const harness::RunResult& result) {
  const std::vector<checkers::Finding> findings =
      result.findings.empty() ? result.tolerated_losses() : result.findings;
  if (findings.empty()) return {};

  std::vector<std::string> broken(findings.size());
  std::ranges::transform(findings, broken.begin(), &checkers::Finding::anomaly);
  std::string rule = failure.explanation.rule.empty() ? failure.rule : failure.explanation.rule;
  if (std::ranges::count(broken, rule) == 0) rule = main_rule(broken, failure.scenario.expect);
  return *std::ranges::find(findings, rule, &checkers::Finding::anomaly);
}

reports::Summary summary_of(const Failure& failure, const harness::RunResult& result) {
  const checkers::Finding finding = finding_to_report(failure, result);
  const Expect expect = expectation_from(failure.scenario.expect,
                                         finding.failure ? finding.anomaly : "", result.counts);
  reports::Summary summary = summary_of_setup(failure, result.sampled, expect);

  const Exemption* unchecked = result.unchecked_clients();
  set_outcome(summary, reported_outcome(result.verdict()),
              outcome_word(result.verdict(), result.counts),
              unchecked != nullptr ? "the clients were not checked: " + unchecked->reason : "");
  if (failure.rule == harness::failure::not_deterministic) {
    set_outcome(summary, reports::Outcome::not_deterministic, "", "two runs of this seed differ");
    summary.anomaly = failure.rule;
  } else if (!finding.anomaly.empty()) {
    set_finding(summary, finding, result.log_history());
    set_count(summary, result.counts);
  } else if (result.verdict() == RunResult::Outcome::valid) {
    // A run without a finding has not passed unless it has done what its scenario states.
    const reports::Conclusion concluded = conclusion_of_seed(failure.scenario, result);
    set_outcome(summary, concluded.verdict(), summary.verdict, concluded.reason());
  }
  if (!finding.failure) summary.promise = summary.source = "";

  set_impact(summary, result.log.impact, failure.impact_as_found);
  if (!summary.is_real) summary.hash = fmt::format("0x{:016x}", result.hash);
  summary.details = details_of(result);
  if (result.service) summary.service = reports::facts_of(reports::service_rows(*result.service));
  summary.covered = covered_by(result);

  nlohmann::ordered_json findings = nlohmann::ordered_json::array();
  for (const checkers::Finding& each : result.findings)
    findings.push_back(reports::finding_json(each, result.log_history()));
  summary.findings = reports::json_text(findings);
  return summary;
}

reports::Summary summary_of_crash(const Failure& failure, const std::string& how,
                                  const std::string& words) {
  reports::Summary summary =
      summary_of_setup(failure, harness::sample(failure.scenario, failure.seed).scenario, {});
  set_outcome(summary, reports::Outcome::error, "crashed", "the process of the run was " + how);
  summary.anomaly = harness::failure::crash;
  summary.sentence = words.substr(0, words.find('\n'));
  summary.details = "its process was " + how + ", and said:\n" + words;
  return summary;
}

}  // namespace faultline::harness
