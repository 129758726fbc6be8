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
  return whole == 0 ? "0.0 %"
                    : fmt::format("{}.{} %", part * 100 / whole, part * 1000 / whole % 10);
}

// Does the same as reports::vacuity_text for a history that is not about a log.
std::string tested_text(const checkers::Vacuity& did) {
  std::string text = fmt::format(
      "  operations    {} ({} that write, {} that only read): {} ok, {} failed, {} indefinite "
      "({})\n",
      did.operations, did.sends, did.polls, did.ok, did.failed, did.indefinite,
      share(did.indefinite, did.operations));
  text += fmt::format("  acknowledged  {} writes; {} reads returned a result\n", did.acknowledged,
                      did.ok_polls);
  text += fmt::format("  objects       {}\n", did.partitions);
  text += fmt::format("  faults        {}, {} of them during an operation\n", did.faults,
                      did.faults_overlapping);
  return text;
}

Outcome outcome_of(const CheckOutcome& check_outcome) {
  using Verdict = checkers::Verdict;
  if (check_outcome.verdict.outcome == Verdict::Outcome::invalid) return Outcome::invalid;
  if (check_outcome.verdict.outcome == Verdict::Outcome::unknown) return Outcome::unknown;
  return check_outcome.unmet.empty() ? Outcome::valid : Outcome::invalid;
}

std::string prose_of(const std::string& path, const CheckOutcome& check_outcome, double seconds) {
  const checkers::Verdict& verdict = check_outcome.verdict;
  std::string text =
      fmt::format("{}: {}", path, outcome_text(outcome_of(check_outcome), verdict.impact));
  // An allowed loss is not the reason for the verdict.
  const auto failure = std::ranges::find_if(verdict.counts, &checkers::AnomalyCount::failure);
  const auto is_failed_loss = [](const auto& one) {
    return one.failure && checkers::is_loss(one.anomaly);
  };
  if (verdict.impact.any() && failure != verdict.counts.end() &&
      std::ranges::none_of(verdict.counts, is_failed_loss))
    text += "; " + failure->anomaly;
  text += "\n";
  text +=
      fmt::format("  checked as    {}, format {}{}\n", check_outcome.checker, check_outcome.format,
                  check_outcome.guessed.empty()
                      ? ""
                      : fmt::format(" (detected from the file: {})", check_outcome.guessed));
  for (const std::string& line : check_outcome.said) text += fmt::format("  {}\n", line);
  if (verdict.outcome == checkers::Verdict::Outcome::unknown)
    text += fmt::format("  unknown       {}\n", verdict.reason);

  std::string counts;
  for (const checkers::AnomalyCount& entry : verdict.counts) {
    counts += fmt::format("{}{} {}{}", counts.empty() ? "" : ", ", entry.anomaly, entry.count,
                          entry.failure ? "" : " (allowed)");
  }
  text += fmt::format("  found         {}\n", counts.empty() ? "nothing" : counts);

  text += check_outcome.history ? reports::vacuity_text(verdict.vacuity, verdict.impact)
                                : tested_text(verdict.vacuity);
  for (const std::string& what : check_outcome.not_checked)
    text += fmt::format("  not checked   {}\n", what);
  text += fmt::format("  took          {:.3f} s\n", seconds);
  for (const std::string& line : check_outcome.unmet)
    text += fmt::format("  not enough was tested: {}\n", line);
  if (!check_outcome.details.empty()) text += "\n" + check_outcome.details;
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

std::string outcome_text(Outcome outcome, const checkers::Impact& impact) {
  return verdict_text(to_string(outcome), impact) +
         (impact.any() ? ": " + impact_text(impact) : "");
}

void add_messaging_report(messaging::Report report, CheckOutcome& check_outcome) {
  std::vector<std::string> counts;
  for (const messaging::Count& each : report.counts) {
    counts.push_back(fmt::format("{} {}", each.name, each.count));
    check_outcome.extra["counts"][std::string(each.name)] = each.count;
  }
  if (!counts.empty())
    check_outcome.said.push_back(fmt::format("counted       {}", fmt::join(counts, ", ")));

  for (const messaging::Latencies& latencies : report.latencies) {
    std::vector<std::string> quantiles;
    for (std::size_t i = 0; i < latencies.quantiles.size(); ++i) {
      const std::string quantile = fmt::format("p{}", messaging::latency_percents[i]);
      quantiles.push_back(fmt::format("{} {} ms", quantile, latencies.quantiles[i] / 1ms));
      check_outcome.extra["latencies_ns"][std::string(latencies.name)][quantile] =
          latencies.quantiles[i].count();
    }
    check_outcome.said.push_back(fmt::format("{:<14}{}", fmt::format("{} after", latencies.name),
                                             fmt::join(quantiles, ", ")));
  }

  check_outcome.extra["impact"] = report.verdict.impact;
  check_outcome.details = reports::findings_text(report.verdict, nullptr);
  check_outcome.verdict = std::move(report.verdict);
}

void add_unasked(const checkers::LogHistory& history, const checkers::LogPromises& promises,
                 CheckOutcome& check_outcome) {
  if (const std::vector<std::string> names = unasked_guarantees(history, promises); !names.empty())
    check_outcome.not_checked.push_back(
        fmt::format("{}; --guarantee adds them", fmt::join(names, ", ")));
}

FileReport report_of(const std::string& path, const CheckOutcome& check_outcome, double seconds) {
  FileReport report;
  report.outcome = outcome_of(check_outcome);
  for (const checkers::AnomalyCount& entry : check_outcome.verdict.counts) {
    if (entry.failure) report.failures.push_back(entry.anomaly);
  }
  report.text = prose_of(path, check_outcome, seconds);
  // A history could move the cursor with its texts, and hide the command of a property.
  std::ranges::replace_if(
      report.text, [](unsigned char byte) { return (byte < ' ' && byte != '\n') || byte == 0x7f; },
      '?');
  report.dot = check_outcome.dot;
  report.impact = check_outcome.verdict.impact;

  ordered_json json{
      {"file", path}, {"format", check_outcome.format}, {"checker", check_outcome.checker}};
  if (!check_outcome.guessed.empty()) json["guessed_from"] = check_outcome.guessed;
  json.update(reports::verdict_json(check_outcome.verdict,
                                    check_outcome.history ? &*check_outcome.history : nullptr));
  json["verdict"] = to_string(report.outcome);
  if (check_outcome.history) json["impact"] = report.impact;
  if (!check_outcome.unmet.empty()) json["unmet"] = check_outcome.unmet;
  json["not_checked"] = check_outcome.not_checked;
  json.update(check_outcome.extra);
  report.json = reports::json_text(json);
  return report;
}

FileReport bad_input(const std::string& path, const std::string& problem) {
  FileReport report;
  report.outcome = Outcome::bad_input;
  report.text = problem + "\n";
  report.json = reports::json_text(
      ordered_json{{"file", path}, {"verdict", "bad input"}, {"reason", problem}});
  return report;
}

FileReport out_of_reach(const std::string& path, const std::string& reason) {
  FileReport report;
  report.outcome = Outcome::unknown;
  report.text = fmt::format("{}: unknown\n  unknown       {}\n", path, reason);
  report.json =
      reports::json_text(ordered_json{{"file", path}, {"verdict", "unknown"}, {"reason", reason}});
  return report;
}

std::string to_message(const FileReport& report) {
  return reports::json_text(ordered_json{{"outcome", static_cast<int>(report.outcome)},
                                         {"failures", report.failures},
                                         {"text", report.text},
                                         {"json", report.json},
                                         {"impact", report.impact},
                                         {"dot", report.dot}});
}

FileReport file_report_from(const std::string& message) {
  const ordered_json json = ordered_json::parse(message);
  FileReport report;
  report.outcome = static_cast<Outcome>(json.at("outcome").get<int>());
  json.at("failures").get_to(report.failures);
  json.at("text").get_to(report.text);
  json.at("json").get_to(report.json);
  json.at("impact").get_to(report.impact);
  json.at("dot").get_to(report.dot);
  return report;
}

}  // namespace faultline::cli
