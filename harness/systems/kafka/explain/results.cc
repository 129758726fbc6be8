// The hooks that read a scenario or the result of a run.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>

#include "checkers/formats/history_jsonl.h"
#include "harness/campaign/seed_report.h"
#include "harness/systems/kafka/explain/hooks.h"
#include "harness/systems/kafka/tolerance.h"
#include "reports/spacetime.h"
#include "reports/text.h"
#include "reports/timeline.h"

namespace faultline::harness {
namespace {

// Kinds of findings that get a timeline; the first of each kind.
constexpr std::size_t max_timelines = 6;

// A picture has to fit on a screen. Of the operations it shows only the witness; the timeline has those around it.
constexpr reports::SceneLimits picture_limits{.max_operations = 0, .max_faults = 8, .max_events = 12};

std::vector<RunEvent> events_between(std::span<const RunEvent> events, Weight least, Weight most) {
  std::vector<RunEvent> chosen;
  std::ranges::copy_if(events, std::back_inserter(chosen),
                       [&](const RunEvent& one) { return one.weight >= least && one.weight <= most; });
  return chosen;
}

// The first finding that operations of clients show says most in a picture.
std::string picture_of(const RunResult& result, std::span<const RunEvent> events) {
  const auto shown = std::ranges::find_if(result.findings, [](const checkers::Finding& one) { return !one.witness.empty(); });
  return reports::spacetime_dot(result.history, shown == result.findings.end() ? result.findings.front() : *shown,
                                events_between(events, Weight::notable, Weight::alarming), picture_limits);
}

// A timeline has the lines that the servers would have logged. The other events say the same in other words.
std::string timelines_of(const RunResult& result, std::span<const RunEvent> events) {
  const std::vector<RunEvent> logged = events_between(events, Weight::detail, Weight::detail);
  std::string text;
  std::set<std::string> kinds;
  for (const checkers::Finding& finding : result.findings) {
    if (kinds.size() == max_timelines || !kinds.insert(finding.anomaly).second) continue;
    text += fmt::format("{}{}:\n", text.empty() ? "" : "\n", finding.anomaly);
    text += reports::timeline_text(result.history, finding, logged);
  }
  return text;
}

}  // namespace

HistoryFiles history_files(const RunResult& result, std::span<const RunEvent> events) {
  return {formats::write_history(result.history), timelines_of(result, events),
          result.findings.empty() ? "" : picture_of(result, events)};
}

std::vector<std::string> setup_in_words(const Scenario& drawn) {
  std::vector<std::string> settings{fmt::format("brokers={}", drawn.cluster.brokers.low)};
  for (const auto& [key, value] : drawn.cluster.config) settings.push_back(key + "=" + value.text);
  for (const Topic& topic : drawn.topics) {
    for (const auto& [key, value] : topic.config) settings.push_back(topic.name + ": " + key + "=" + value.text);
  }
  return settings;
}

reports::Facts work_in_words(const RunResult& result) {
  reports::Facts rows = reports::facts_in(reports::vacuity_text(result.log.vacuity));
  rows.emplace_back("recovered", fmt::format("{} starts of servers, {} acknowledged records looked up in recovered logs",
                                             result.broker_starts, result.records_looked_up));
  return rows;
}

const checkers::LogHistory* history_of(const RunResult& result) { return &result.history; }

checkers::Harm harm_of(const RunResult& result) { return result.log.harm; }

std::vector<checkers::Finding> tolerated_losses(const RunResult& result) {
  std::vector<checkers::Finding> losses;
  for (const checkers::Finding& finding : result.log.findings) {
    if (!finding.failure && checkers::is_loss(finding.anomaly)) losses.push_back(finding);
  }
  return losses;
}

Scenario forbidding_loss(Scenario scenario) {
  scenario.checks.log = true;
  std::erase_if(scenario.checks.tolerate, checkers::is_loss);
  for (const Producer& producer : scenario.producers) {
    if (producer.acks == Acks::all) continue;
    const std::string_view loss = producer.acks == Acks::leader ? checkers::anomaly::lost_acks_1 : checkers::anomaly::lost_acks_0;
    if (tolerates(scenario, loss)) scenario.checks.forbid.emplace_back(loss);
  }
  return scenario;
}

void add_figures(SeedReport& report, const RunResult& result) {
  report.vacuity = result.log.vacuity;
  report.broker_starts = result.broker_starts;
  report.records_looked_up = result.records_looked_up;
  report.core = result.core;
}

}  // namespace faultline::harness
