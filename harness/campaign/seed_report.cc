#include "harness/campaign/seed_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "broker/catalog/catalog.h"
#include "harness/scenario/enum_names.h"
#include "harness/scenario/text_values.h"
#include "harness/systems/kafka/explain/hooks.h"
#include "reports/finding.h"
#include "reports/harm_json.h"
#include "reports/json.h"
#include "reports/json_text.h"
#include "reports/text.h"

namespace faultline::harness {
namespace {

using nlohmann::ordered_json;

// More lines of a schedule than that are in the artifact, not on the screen.
constexpr std::size_t max_fault_lines = 40;

/// For people: to the millisecond. The artifact has the exact values.
std::string rounded(Duration duration) {
  return harness::format_duration(std::chrono::round<std::chrono::milliseconds>(duration));
}

std::string fault_line(const harness::FaultSpec& fault) {
  std::string line = fmt::format("  {:>14}  {:<20} {}", checkers::seconds_text(Time(fault.at.low)),
                                 harness::info_of(fault.kind).name, fault.node.empty() ? "all nodes" : fault.node);
  if (!fault.peer.empty()) line += " <> " + fault.peer;
  const auto add = [&](const char* key, const auto& value) {
    if (value) line += fmt::format(", {} {}", key, rounded(value->low));
  };
  add("for", fault.lasts);
  add("restart after", fault.restart_after);
  add("latency", fault.latency);
  add("by", fault.by);
  return line + "\n";
}

// Of each broken rule the first finding: a campaign has many seeds, and their anomalies are counted.
ordered_json examples_of(const harness::RunResult& result) {
  ordered_json examples = ordered_json::array();
  for (const checkers::Finding& finding : result.findings) {
    const bool is_first = examples.empty() || examples.back()["anomaly"] != finding.anomaly;
    if (is_first) examples.push_back(reports::finding_json(finding, history_of(result)));
  }
  return examples;
}

}  // namespace

bool SeedReport::failed(std::string_view anomaly) const {
  return std::any_of(counts.begin(), counts.end(),
                     [&](const checkers::AnomalyCount& count) { return count.failure && count.anomaly == anomaly; });
}

std::string bug_text(std::string_view name) {
  const Bug& known = *find_bug(broker_bugs(), name);
  return fmt::format("  bug {}: {} (right: {})\n", known.name, known.mistake, known.rule);
}

std::string details_of(const harness::RunResult& result) {
  checkers::Verdict all;
  all.findings = result.findings;
  std::ranges::move(tolerated_losses(result), std::back_inserter(all.findings));
  all.counts = result.counts;
  std::string text;
  for (const std::string& name : result.drawn.bugs) text += bug_text(name);
  text += reports::findings_text(all, history_of(result));
  if (!result.drawn.faults.empty()) text += fmt::format("\nfaults of seed {}:\n", result.seed);
  std::size_t lines = 0;
  for (const harness::FaultSpec& fault : result.drawn.faults) {
    if (++lines > max_fault_lines) {
      text += fmt::format("  ... and {} more\n", result.drawn.faults.size() - max_fault_lines);
      break;
    }
    text += fault_line(fault);
  }
  return text;
}

SeedReport report_of(const harness::RunResult& result) {
  SeedReport report;
  report.seed = result.seed;
  report.outcome = result.outcome;
  report.counts = result.counts;
  report.mask = result.mask;
  report.ordered = result.ordered;
  report.faults = result.faults;
  report.harm = harm_of(result);
  report.hash = result.hash;
  report.events = result.events;
  report.simulated_ns = result.simulated.count();
  add_figures(report, result);
  if (!result.findings.empty() || report.harm.any()) report.details = details_of(result);
  report.findings = reports::json_text(examples_of(result));
  return report;
}

ordered_json public_json(const SeedReport& report) {
  ordered_json json{{"seed", report.seed}};
  if (!report.crash.empty()) {
    json["verdict"] = "crashed";
    json["crash"] = report.crash;
    return json;
  }
  json["verdict"] = to_string(report.outcome);
  json["harm"] = report.harm;
  json["hash"] = fmt::format("0x{:016x}", report.hash);
  json["events"] = report.events;
  json["simulated_ns"] = report.simulated_ns;
  json["broker_starts"] = report.broker_starts;
  json["records_looked_up"] = report.records_looked_up;
  json["anomalies"] = ordered_json::array();
  for (const checkers::AnomalyCount& count : report.counts) {
    json["anomalies"].push_back({{"name", count.anomaly},
                                 {"failure", count.failure},
                                 {"count", count.count},
                                 {"checker", checkers::rule_of(count.anomaly).checker}});
  }
  json["ordered"] = ordered_json::object();
  for (const harness::FaultCount& fault : report.ordered) json["ordered"][fault.kind] = fault.count;
  json["faults"] = ordered_json::object();
  for (const harness::FaultCount& fault : report.faults) json["faults"][fault.kind] = fault.count;
  json["mask"] = report.mask;
  json["findings"] = ordered_json::parse(report.findings);
  json["tested"] = reports::vacuity_json(report.vacuity);
  if (report.core) {
    json["core"] = {{"frozen", report.core->frozen},
                    {"partitions", report.core->partitions},
                    {"demanded", report.core->demanded},
                    {"excused", report.core->excused}};
  }
  if (!report.divergence.empty()) json["divergence"] = report.divergence;
  return json;
}

std::string to_json(const SeedReport& report) {
  ordered_json json = public_json(report);
  json["outcome"] = static_cast<int>(report.outcome);
  json["hash"] = report.hash;
  json["details"] = report.details;
  json["divergence"] = report.divergence;
  return reports::json_text(json);
}

SeedReport seed_report_from_json(const std::string& text) {
  const ordered_json json = ordered_json::parse(text);
  SeedReport report;
  json.at("seed").get_to(report.seed);
  report.outcome = static_cast<SeedReport::Outcome>(json.at("outcome").get<int>());
  for (const ordered_json& count : json.at("anomalies")) {
    report.counts.push_back({count.at("name"), count.at("failure"), count.at("count")});
  }
  json.at("mask").get_to(report.mask);
  for (const auto& [kind, count] : json.at("ordered").items()) report.ordered.push_back({kind, count});
  for (const auto& [kind, count] : json.at("faults").items()) report.faults.push_back({kind, count});
  report.findings = reports::json_text(json.at("findings"));
  report.vacuity = reports::vacuity_from(json.at("tested"));
  json.at("harm").get_to(report.harm);
  json.at("hash").get_to(report.hash);
  json.at("events").get_to(report.events);
  json.at("simulated_ns").get_to(report.simulated_ns);
  json.at("broker_starts").get_to(report.broker_starts);
  json.at("records_looked_up").get_to(report.records_looked_up);
  if (const auto core = json.find("core"); core != json.end()) {
    report.core = {.frozen = core->at("frozen"),
                   .partitions = core->at("partitions"),
                   .demanded = core->at("demanded"),
                   .excused = core->at("excused")};
  }
  json.at("details").get_to(report.details);
  json.at("divergence").get_to(report.divergence);
  return report;
}

}  // namespace faultline::harness
