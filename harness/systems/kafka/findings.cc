#include "harness/systems/kafka/findings.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "checkers/log/check_log.h"
#include "checkers/log/examined_log.h"
#include "checkers/log/measure_service.h"
#include "harness/faults/words.h"
#include "harness/systems/kafka/missing_work.h"
#include "harness/systems/kafka/omissions.h"
#include "harness/systems/kafka/promises.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "harness/systems/kafka/spec/tolerance.h"
#include "harness/systems/kafka/topics/retained_topics.h"

namespace faultline::harness {
namespace {

namespace anomaly = checkers::anomaly;
using checkers::Finding;
using checkers::say;

// Moves the history into the run's result, with all that its checker needs.
void conclude_history(RunState& state, const Evidence& evidence) {
  Run& run = state.run;
  RunResult& result = run.result;
  const checkers::LogPromises promises = promises_of(evidence.clients);
  state.processes.close_all_transactions();
  result.history = std::move(state.recorder).take();
  checkers::count_times_from(run.began(), result.history);
  result.history.faults = result.fault_times;
  add_ages_and_sizes(state, promises, result.history);
  result.is_log = true;
  // The operations that workloads add below are none of the scenario's clients.
  result.service =
      checkers::measure_service(result.history, run.since_begin(evidence.clients.stopped_at()));

  checkers::Guarantees& guarantees = result.guarantees;
  guarantees = {.tolerated = promises.tolerated, .log = promises};
  if (!state.spec.checks.log) guarantees.waived = "the scenario has checks.log = false";
  if (evidence.set_up) add_property_bounds(state, guarantees);
  for (const auto& workload : evidence.clients.workloads()) workload->complete_history(guarantees);

  if (!guarantees.waived.empty()) {
    result.exemptions.push_back(
        {std::string(history_of_clients), guarantees.waived, Exemption::Kind::clients_unchecked});
  } else if (!guarantees.incomplete.empty() && tolerates(state.scenario, anomaly::no_progress)) {
    result.exemptions.push_back({std::string(history_of_clients), guarantees.incomplete,
                                 Exemption::Kind::clients_unchecked});
  }
}

// A conformance test expects the responses of a broker with default settings. Under others, nobody
// knows whether the broker or the test is wrong.
void withhold_conformance_findings(const Scenario& scenario, checkers::Verdict& verdict) {
  const auto is_of_test = [](const auto& one) {
    return one.failure &&
           (one.anomaly == anomaly::wrong_response || one.anomaly == anomaly::never_happened);
  };
  const auto first = std::ranges::find_if(verdict.findings, is_of_test);
  if (first == verdict.findings.end()) return;
  const std::vector<std::string> foreign = settings_foreign_to_tests(scenario);
  if (foreign.empty()) return;

  verdict.outcome = checkers::Verdict::Outcome::unknown;
  verdict.reason = "the conformance tests assume the default of " + listed(foreign) +
                   ", so run them without that. One has failed: " + to_text(first->sentence);
  std::erase_if(verdict.findings, is_of_test);
  std::erase_if(verdict.counts, is_of_test);
}

// Returns the findings of the white-box monitors, with times relative to the start of the workload.
checkers::Verdict seen_inside(RunState& state) {
  checkers::Verdict verdict;
  std::move(state.seen_inside).into(verdict);
  withhold_conformance_findings(state.scenario, verdict);
  for (Finding& finding : verdict.findings)
    finding.seen = checkers::Sighting{state.run.since_begin(finding.seen->from),
                                      state.run.since_begin(finding.seen->at)};
  return verdict;
}

// Every rule set gets a count, so that the report can name the sets that were never applied.
void count_examined(const RunState& state, const Evidence& evidence) {
  Run& run = state.run;
  for (const checkers::RuleSet* set : rule_sets::all) run.count(*set, 0);

  if (evidence.set_up) run.count(rule_sets::healed_clusters);
  for (checkers::Examined& set :
       checkers::examined_in(run.result.history, *run.result.guarantees.log)) {
    if (!state.spec.checks.log || run.is_beyond_fault_model()) set.count = 0;
    run.result.examined.push_back(std::move(set));
  }
}

}  // namespace

void report_unexpected_errors(const RunState& state) {
  Run& run = state.run;
  for (const UnexpectedError& unexpected_error : state.errors.unexpected()) {
    const Time at = run.since_begin(unexpected_error.at);

    run.report({.anomaly = std::string(state.traits.rule_of_errors),
                .sentence = say("{}: {}", unexpected_error.node, unexpected_error.what),
                .seen = checkers::Sighting{after(at, -RunState::sighting_background), at},
                .variant = unexpected_error.variant});
  }
}

void collect_findings(RunState& state, const Evidence& evidence) {
  Run& run = state.run;
  const auto& workloads = evidence.clients.workloads();
  conclude_history(state, evidence);
  run.check_history();
  count_examined(state, evidence);
  for (const auto& workload : workloads) workload->add_metrics(run.result);

  run.report(seen_inside(state));
  report_missing_progress(state, evidence);
  report_unexpected_errors(state);
  report_idle_run(state, evidence);
  if (evidence.set_up) {
    OmissionList omissions(state);
    for (const auto& workload : workloads) workload->check(omissions);
    std::move(omissions).report();
  }
  report_minimums(state, evidence);
}

}  // namespace faultline::harness
