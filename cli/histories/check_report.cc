#include "cli/histories/check_report.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/impact_json.h"
#include "reports/json.h"
#include "reports/json_text.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

using nlohmann::ordered_json;
using Outcome = FileReport::Outcome;

std::string share(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? "0.0 %" : fmt::format("{}.{} %", part * 100 / whole, part * 1000 / whole % 10);
}

// Does the same as reports::vacuity_text for a history that is not about a log.
std::string tested_text(const checkers::Vacuity& did) {
  std::string text =
      fmt::format("  operations    {} ({} that write, {} that only read): {} ok, {} failed, {} indefinite ({})\n", did.operations,
                  did.sends, did.polls, did.ok, did.failed, did.indefinite, share(did.indefinite, did.operations));
  text += fmt::format("  acknowledged  {} writes; {} reads returned a result\n", did.acknowledged, did.ok_polls);
  text += fmt::format("  objects       {}\n", did.partitions);
  text += fmt::format("  faults        {}, {} of them during an operation\n", did.faults, did.faults_overlapping);
  return text;
}

Outcome outcome_of(const Judgement& judgement) {
  using Verdict = checkers::Verdict;
  if (judgement.verdict.outcome == Verdict::Outcome::invalid) return Outcome::invalid;
  if (judgement.verdict.outcome == Verdict::Outcome::unknown) return Outcome::unknown;
  return judgement.unmet.empty() ? Outcome::valid : Outcome::invalid;
}

std::string prose_of(const std::string& path, const Judgement& judgement, double seconds) {
  const checkers::Verdict& verdict = judgement.verdict;
  std::string text = fmt::format("{}: {}\n", path, outcome_text(outcome_of(judgement), verdict.harm));
  text += fmt::format("  checked as    {}, format {}{}\n", judgement.checker, judgement.format,
                      judgement.guessed.empty() ? "" : fmt::format(" (detected from the file: {})", judgement.guessed));
  for (const std::string& line : judgement.said) text += fmt::format("  {}\n", line);
  if (verdict.outcome == checkers::Verdict::Outcome::unknown) text += fmt::format("  unknown       {}\n", verdict.reason);
  std::string counts;
  for (const checkers::AnomalyCount& entry : verdict.counts) {
    counts += fmt::format("{}{} {}{}", counts.empty() ? "" : ", ", entry.anomaly, entry.count, entry.failure ? "" : " (allowed)");
  }
  text += fmt::format("  found         {}\n", counts.empty() ? "nothing" : counts);
  text += judgement.history ? reports::vacuity_text(verdict.vacuity) : tested_text(verdict.vacuity);
  text += fmt::format("  took          {:.3f} s\n", seconds);
  for (const std::string& line : judgement.unmet) text += fmt::format("  not enough was tested: {}\n", line);
  if (!judgement.details.empty()) text += "\n" + judgement.details;
  return text;
}

}  // namespace

std::string_view to_string(Outcome outcome) {
  switch (outcome) {
    case Outcome::valid: return "valid";
    case Outcome::invalid: return "invalid";
    case Outcome::unknown: return "unknown";
    case Outcome::bad_input: return "bad input";
    case Outcome::crashed: return "crashed";
  }
  return "";
}

std::string outcome_text(Outcome outcome, const checkers::Harm& harm) {
  return verdict_text(to_string(outcome), harm) + (harm.any() ? ": " + harm_text(harm) : "");
}

void add_messaging_report(messaging::Report report, Judgement& judgement) {
  std::vector<std::string> counts;
  for (const messaging::Count& each : report.counts) {
    counts.push_back(fmt::format("{} {}", each.name, each.count));
    judgement.extra["counts"][std::string(each.name)] = each.count;
  }
  if (!counts.empty()) judgement.said.push_back(fmt::format("counted       {}", fmt::join(counts, ", ")));

  for (const messaging::Latencies& latencies : report.latencies) {
    std::vector<std::string> quantiles;
    for (std::size_t i = 0; i < latencies.quantiles.size(); ++i) {
      const std::string quantile = fmt::format("p{}", messaging::latency_percents[i]);
      quantiles.push_back(fmt::format("{} {} ms", quantile, latencies.quantiles[i] / 1ms));
      judgement.extra["latencies_ns"][std::string(latencies.name)][quantile] = latencies.quantiles[i].count();
    }
    judgement.said.push_back(fmt::format("{:<14}{}", fmt::format("{} after", latencies.name), fmt::join(quantiles, ", ")));
  }

  judgement.extra["harm"] = report.verdict.harm;
  judgement.details = reports::findings_text(report.verdict, nullptr);
  judgement.verdict = std::move(report.verdict);
}

FileReport report_of(const std::string& path, const Judgement& judgement, double seconds) {
  FileReport report;
  report.outcome = outcome_of(judgement);
  for (const checkers::AnomalyCount& entry : judgement.verdict.counts) {
    if (entry.failure) report.failures.push_back(entry.anomaly);
  }
  report.text = prose_of(path, judgement, seconds);
  report.dot = judgement.dot;
  report.harm = judgement.verdict.harm;
  ordered_json json{{"file", path}, {"format", judgement.format}, {"checker", judgement.checker}};
  if (!judgement.guessed.empty()) json["guessed_from"] = judgement.guessed;
  json.update(reports::verdict_json(judgement.verdict, judgement.history ? &*judgement.history : nullptr));
  json["verdict"] = to_string(report.outcome);
  if (judgement.history) json["harm"] = report.harm;
  if (!judgement.unmet.empty()) json["unmet"] = judgement.unmet;
  json.update(judgement.extra);
  report.json = reports::json_text(json);
  return report;
}

FileReport bad_input(const std::string& path, const std::string& problem) {
  FileReport report;
  report.outcome = Outcome::bad_input;
  report.text = problem + "\n";
  report.json = reports::json_text(ordered_json{{"file", path}, {"verdict", "bad input"}, {"reason", problem}});
  return report;
}

FileReport out_of_reach(const std::string& path, const std::string& reason) {
  FileReport report;
  report.outcome = Outcome::unknown;
  report.text = fmt::format("{}: unknown\n  unknown       {}\n", path, reason);
  report.json = reports::json_text(ordered_json{{"file", path}, {"verdict", "unknown"}, {"reason", reason}});
  return report;
}

std::string to_message(const FileReport& report) {
  return reports::json_text(ordered_json{{"outcome", static_cast<int>(report.outcome)},
                                         {"failures", report.failures},
                                         {"text", report.text},
                                         {"json", report.json},
                                         {"harm", report.harm},
                                         {"dot", report.dot}});
}

FileReport file_report_from(const std::string& message) {
  const ordered_json json = ordered_json::parse(message);
  FileReport report;
  report.outcome = static_cast<Outcome>(json.at("outcome").get<int>());
  json.at("failures").get_to(report.failures);
  json.at("text").get_to(report.text);
  json.at("json").get_to(report.json);
  json.at("harm").get_to(report.harm);
  json.at("dot").get_to(report.dot);
  return report;
}

}  // namespace faultline::cli
