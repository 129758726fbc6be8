#include "harness/campaign/seed_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "harness/faults/words.h"
#include "harness/run/run.h"
#include "harness/scenario/text_values.h"
#include "harness/why/explainer.h"
#include "reports/finding.h"
#include "reports/impact_json.h"
#include "reports/json.h"
#include "reports/json_text.h"
#include "reports/service_json.h"
#include "reports/text.h"

namespace faultline::harness {
namespace {

using nlohmann::ordered_json;

// At most this many faults are printed. The run's artifact contains the whole schedule.
constexpr std::size_t max_fault_lines = 40;

/// Rounds to milliseconds for display. The artifact has the exact values.
std::string rounded(Duration duration) {
  return harness::format_duration(std::chrono::round<std::chrono::milliseconds>(duration));
}

std::string fault_line(const harness::FaultSpec& fault) {
  std::string line = fmt::format("  {:>14}  {:<20} {}", checkers::seconds_text(Time(fault.at.low)),
                                 harness::info_of(fault.kind).name,
                                 fault.node.empty() ? groups_text(fault.groups) : fault.node);
  if (!fault.peer.empty()) line += " <> " + fault.peer;
  const auto add = [&](const char* key, const auto& value) {
    if (value) line += fmt::format(", {} {}", key, rounded(value->low));
  };
  add("for", fault.lasts);
  add("restart after", fault.restart_after);
  add("latency", fault.latency);
  add("by", fault.by);
  if (fault.turn > 0) line += fmt::format(", turn {}", fault.turn);
  return line + "\n";
}

// Adds only the first finding for each violated rule, because a campaign has many seeds and their
// anomalies are counted separately.
void add_examples(const harness::RunResult& result, SeedReport& report) {
  ordered_json json = ordered_json::array();
  for (const checkers::Finding& finding : result.findings) {
    if (!report.examples.empty() && report.examples.back().rule == finding.anomaly) continue;
    report.examples.push_back({finding.anomaly,
                               reports::finding_text(finding, result.log_history()),
                               symptom_of(finding, result.sampled)});
    json.push_back(reports::finding_json(finding, result.log_history()));
  }
  report.findings = reports::json_text(json);
}

}  // namespace

bool SeedReport::failed(std::string_view anomaly) const {
  return std::any_of(counts.begin(), counts.end(), [&](const checkers::AnomalyCount& count) {
    return count.failure && count.anomaly == anomaly;
  });
}

// Somebody else's server may have several bugs at once, and we cannot fix one to see the next. So
// its crashes are told apart by their exceptions.
std::string symptom_of(const checkers::Finding& finding, const Scenario& scenario) {
  const bool is_crash = finding.anomaly == checkers::anomaly::server_exited ||
                        finding.anomaly == checkers::anomaly::no_progress;
  const bool is_general =
      (is_crash && !finding.variant.empty() && topology_of(scenario).has_server_programs) ||
      finding.anomaly == checkers::anomaly::unexpected_error ||
      finding.anomaly == checkers::anomaly::server_error ||
      finding.anomaly == checkers::anomaly::server_exception ||
      finding.anomaly == checkers::anomaly::bound_exceeded ||
      finding.anomaly == checkers::anomaly::wrong_response ||
      finding.anomaly == checkers::anomaly::unhandled_request ||
      finding.anomaly == checkers::anomaly::never_happened ||
      checkers::blames_library(finding.anomaly);
  return is_general ? finding.anomaly + ": " + finding.variant : finding.anomaly;
}

std::string bug_text(const System& system, std::string_view name) {
  const Bug& known = *system.catalog().find_bug(name);
  return fmt::format("  bug {}: {} (right: {})\n", known.name, known.mistake, known.rule);
}

std::string details_of(const harness::RunResult& result) {
  checkers::Verdict all;
  all.findings = result.findings;
  std::ranges::move(result.tolerated_losses(), std::back_inserter(all.findings));
  all.counts = result.counts;

  std::string text;
  for (const std::string& name : result.sampled.bugs)
    text += bug_text(*result.sampled.system, name);
  text += reports::findings_text(all, result.log_history());

  if (!result.sampled.faults.empty()) text += fmt::format("\nfaults of seed {}:\n", result.seed);
  std::size_t lines = 0;
  for (const harness::FaultSpec& fault : result.sampled.faults) {
    if (++lines > max_fault_lines) {
      text += fmt::format("  ... and {} more\n", result.sampled.faults.size() - max_fault_lines);
      break;
    }
    text += fault_line(fault);
  }
  return text;
}

SeedReport report_of_crash(std::uint64_t seed, std::string how) {
  SeedReport report;
  report.seed = seed;
  report.outcome = SeedReport::Outcome::internal;
  report.crash = std::move(how);
  return report;
}

SeedReport report_of(const harness::RunResult& result) {
  SeedReport report;
  report.seed = result.seed;
  report.outcome = result.verdict();
  if (const Exemption* why = result.unchecked_clients()) report.unchecked_clients = *why;
  report.counts = result.counts;
  report.mask = result.mask;
  report.ordered = result.ordered;
  report.faults = result.faults;
  report.effective_faults = result.effective_faults.size();
  report.has_chaos = result.has_chaos;
  report.impact = result.log.impact;
  report.hash = result.hash;
  report.events = result.events;
  report.simulated_ns = result.simulated.count();
  report.is_log = result.is_log;
  report.vacuity = result.log.vacuity;
  report.metrics = result.metrics;
  report.exemptions = result.exemptions;
  report.omissions = result.omissions;
  report.examined = result.examined;
  report.service = result.service;

  if (!result.findings.empty() || report.impact.any()) report.details = details_of(result);
  add_examples(result, report);
  return report;
}

std::string verdict_word(const SeedReport& report) {
  if (!report.crash.empty()) return "crashed";
  if (!report.divergence.empty()) return "not deterministic";
  return verdict_text(outcome_word(report.outcome, report.counts), report.impact);
}

reports::Statistics statistics_of(const SeedReport& report, std::optional<std::uint64_t> seed) {
  reports::Statistics statistics{.outcomes = {{verdict_word(report), 1}},
                                 .examined = report.examined};
  if (seed) statistics.outcomes.front().seeds = {*seed};
  for (const checkers::AnomalyCount& count : report.counts)
    (count.failure ? statistics.broken : statistics.tolerated)[count.anomaly] = 1;
  for (const FaultCount& fault : report.ordered) statistics.faults[fault.kind] += fault.count;
  if (report.service) statistics.distributions = reports::distributions_of(*report.service, seed);
  return statistics;
}

ordered_json public_json(const SeedReport& report) {
  ordered_json json{{"seed", report.seed}};
  if (!report.crash.empty()) {
    json["verdict"] = "crashed";
    json["crash"] = report.crash;
    return json;
  }

  json["verdict"] = to_string(report.outcome);
  json["impact"] = report.impact;
  if (std::optional<checkers::Service> service = report.service)
    reports::JsonFields{json, false}("service", service);
  json["hash"] = fmt::format("0x{:016x}", report.hash);
  json["events"] = report.events;
  json["simulated_ns"] = report.simulated_ns;
  for (const Metric& metric : report.metrics) json[metric.id] = metric.count;

  json["anomalies"] = ordered_json::array();
  for (const checkers::AnomalyCount& count : report.counts) {
    json["anomalies"].push_back({{"name", count.anomaly},
                                 {"failure", count.failure},
                                 {"count", count.count},
                                 {"in_history", count.is_in_history},
                                 {"checker", checkers::rule_of(count.anomaly).checker}});
  }

  json["ordered"] = ordered_json::object();
  for (const harness::FaultCount& fault : report.ordered) json["ordered"][fault.kind] = fault.count;
  json["faults"] = ordered_json::object();
  for (const harness::FaultCount& fault : report.faults) json["faults"][fault.kind] = fault.count;
  json["effective_faults"] = report.effective_faults;
  json["mask"] = report.mask;

  json["findings"] = ordered_json::parse(report.findings);
  if (report.is_log) json["tested"] = reports::vacuity_json(report.vacuity);
  for (const Exemption& exemption : report.exemptions)
    json["not_demanded"][exemption.subject] = exemption.reason;
  for (const Omission& omission : report.omissions)
    json["not_performed"].push_back({{"what", omission.what},
                                     {"why", omission.why},
                                     {"random", omission.is_random},
                                     {"off", omission.was_off}});
  if (!report.divergence.empty()) json["divergence"] = report.divergence;
  return json;
}

}  // namespace faultline::harness
