#include "cli/histories/check_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "base/names/counted.h"
#include "base/names/printable.h"
#include "reports/finding.h"
#include "reports/json.h"
#include "reports/json_fields.h"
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

// Does the same as reports::vacuity_rows for a history that is not about a log.
std::vector<reports::Row> tested_rows(const CheckOutcome& check_outcome) {
  const checkers::Vacuity& did = check_outcome.verdict.vacuity;
  if (check_outcome.history) return reports::vacuity_rows(did, check_outcome.verdict.impact);
  return {
      {"operations",
       fmt::format(
           "{} ({} that write{}, {} that only read{}): {} ok, {} failed, {} indefinite ({})",
           did.operations, did.sends, did.sends == 1 ? "s" : "", did.polls,
           did.polls == 1 ? "s" : "", did.ok, did.failed, did.indefinite,
           share(did.indefinite, did.operations))},
      {"acknowledged", fmt::format("{}; {} returned a result", counted(did.acknowledged, "write"),
                                   counted(did.ok_polls, "read"))},
      {"objects", std::to_string(did.partitions)},
      {"faults",
       fmt::format("{}, {} of them during an operation", did.faults, did.faults_overlapping)}};
}

std::vector<reports::Row> verdict_rows(const CheckOutcome& check_outcome) {
  const checkers::Verdict& verdict = check_outcome.verdict;
  const std::string guessed =
      check_outcome.guessed.empty()
          ? ""
          : fmt::format(" (detected from the file: {})", check_outcome.guessed);
  std::vector<reports::Row> rows{
      {"checked as",
       fmt::format("{}, format {}{}", check_outcome.checker, check_outcome.format, guessed)}};
  rows.insert(rows.end(), check_outcome.said.begin(), check_outcome.said.end());
  if (verdict.outcome == checkers::Verdict::Outcome::unknown)
    rows.push_back({"unknown", verdict.reason});

  std::vector<std::string> counts;
  for (const checkers::AnomalyCount& entry : verdict.counts)
    counts.push_back(
        fmt::format("{} {}{}", entry.anomaly, entry.count, entry.failure ? "" : " (allowed)"));
  if (counts.empty()) counts.emplace_back("nothing");
  rows.push_back(reports::list_row("found", counts));
  return rows;
}

std::vector<reports::Row> unchecked_rows(const CheckOutcome& check_outcome) {
  std::vector<reports::Row> rows;
  for (const std::string& what : check_outcome.not_checked) rows.push_back({"not checked", what});
  return rows;
}

std::string unwrapped_text(const std::vector<reports::Row>& rows) {
  std::string text;
  for (const reports::Row& row : rows) text += fmt::format("  {:<14}{}\n", row.label, row.text);
  return text;
}

// A history could begin lines of its own with its texts, move the cursor, and hide the command of a
// property.
std::vector<reports::Row> printable_rows(std::vector<reports::Row> rows) {
  for (reports::Row& row : rows) row.text = printable(row.text);
  return rows;
}

std::string headline_of_check(const std::string& path, const CheckOutcome& check_outcome) {
  const checkers::Verdict& verdict = check_outcome.verdict;
  std::string text =
      fmt::format("{}: {}", path, outcome_text(outcome_of(check_outcome), verdict.impact));
  // An allowed loss is not the reason for the verdict.
  const std::vector<std::string> failures = failures_of(verdict);
  if (verdict.impact.any() && !failures.empty() &&
      std::ranges::none_of(failures, checkers::is_loss))
    text += "; " + failures.front();
  return text;
}

std::string prose_of(const CheckOutcome& check_outcome, double seconds) {
  const std::vector<reports::Row> tested = printable_rows(tested_rows(check_outcome));
  std::string text = unwrapped_text(printable_rows(verdict_rows(check_outcome)));
  text += check_outcome.history ? reports::rows_text(tested) : unwrapped_text(tested);
  text += unwrapped_text(unchecked_rows(check_outcome));
  text += fmt::format("  took          {:.3f} s\n", seconds);
  for (const std::string& line : check_outcome.unmet)
    text += fmt::format("  not enough was tested: {}\n", printable(line));
  if (!check_outcome.details.empty()) text += "\n" + check_outcome.details;
  return text;
}

FileReport unchecked_file(const std::string& path, Outcome outcome, const std::string& reason,
                          const std::string& headline) {
  FileReport report;
  report.outcome = outcome;
  report.reason = reason;
  report.headline = printable(headline);
  report.json = {{"file", path}, {"verdict", to_string(outcome)}, {"reason", reason}};
  return report;
}

}  // namespace

static void list_fields(const JsonFields& field, FileReport& it) {
  field("outcome", it.outcome)("failures", it.failures)("reason", it.reason);
  field("successes", it.successes)("impact", it.impact)("unwritten_page", it.unwritten_page);
  field("headline", it.headline)("body", it.body)("json", it.json)("dot", it.dot);
}

FileReport::Outcome outcome_of(const CheckOutcome& check_outcome) {
  using Verdict = checkers::Verdict;
  if (check_outcome.verdict.outcome == Verdict::Outcome::invalid) return Outcome::invalid;
  if (check_outcome.verdict.outcome == Verdict::Outcome::unknown) return Outcome::unknown;
  return check_outcome.unmet.empty() ? Outcome::valid : Outcome::invalid;
}

std::vector<std::string> failures_of(const checkers::Verdict& verdict) {
  std::vector<std::string> names;
  for (const checkers::AnomalyCount& entry : verdict.counts) {
    if (entry.failure) names.push_back(entry.anomaly);
  }
  return names;
}

std::vector<reports::Row> check_rows(const CheckOutcome& check_outcome) {
  std::vector<reports::Row> rows = verdict_rows(check_outcome);
  std::ranges::move(tested_rows(check_outcome), std::back_inserter(rows));
  rows = printable_rows(std::move(rows));
  std::ranges::move(unchecked_rows(check_outcome), std::back_inserter(rows));
  return rows;
}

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
  if (!counts.empty()) check_outcome.said.push_back(reports::list_row("counted", counts));

  for (const messaging::Latencies& latencies : report.latencies) {
    std::vector<std::string> quantiles;
    for (std::size_t i = 0; i < latencies.quantiles.size(); ++i) {
      const std::string quantile = fmt::format("p{}", messaging::latency_percents[i]);
      quantiles.push_back(fmt::format("{} {} ms", quantile, latencies.quantiles[i] / 1ms));
      check_outcome.extra["latencies_ns"][std::string(latencies.name)][quantile] =
          latencies.quantiles[i].count();
    }
    check_outcome.said.push_back(
        reports::list_row(fmt::format("{} after", latencies.name), quantiles));
  }

  check_outcome.extra["impact"] = report.verdict.impact;
  check_outcome.details = reports::printable_findings_text(report.verdict, nullptr);
  check_outcome.verdict = std::move(report.verdict);
}

void add_unasked(const checkers::LogHistory& history, const checkers::LogPromises& promises,
                 CheckOutcome& check_outcome) {
  if (const std::vector<std::string> names = unasked_guarantees(history, promises); !names.empty())
    check_outcome.not_checked.push_back(
        fmt::format("{}; --guarantee adds them", fmt::join(names, ", ")));
}

ordered_json check_json(const std::string& path, const CheckOutcome& check_outcome) {
  ordered_json json{
      {"file", path}, {"format", check_outcome.format}, {"checker", check_outcome.checker}};
  if (!check_outcome.guessed.empty()) json["guessed_from"] = check_outcome.guessed;
  json.update(reports::verdict_json(check_outcome.verdict,
                                    check_outcome.history ? &*check_outcome.history : nullptr));
  json["verdict"] = to_string(outcome_of(check_outcome));
  if (check_outcome.history) json["impact"] = check_outcome.verdict.impact;
  if (!check_outcome.unmet.empty()) json["unmet"] = check_outcome.unmet;
  json["not_checked"] = check_outcome.not_checked;
  json.update(check_outcome.extra);
  return json;
}

std::string findings_json_text(const CheckOutcome& check_outcome) {
  ordered_json findings = ordered_json::array();
  for (const checkers::Finding& finding : check_outcome.verdict.findings)
    findings.push_back(
        reports::finding_json(finding, check_outcome.history ? &*check_outcome.history : nullptr));
  return reports::json_text(findings);
}

FileReport report_of(const std::string& path, const CheckOutcome& check_outcome, double seconds) {
  const checkers::Verdict& verdict = check_outcome.verdict;
  FileReport report;
  report.outcome = outcome_of(check_outcome);
  report.failures = failures_of(verdict);
  if (report.outcome == Outcome::unknown) {
    report.reason = verdict.reason;
  } else if (report.failures.empty() && !check_outcome.unmet.empty()) {
    report.reason = "not enough was tested: " + check_outcome.unmet.front();
  }
  report.successes = verdict.vacuity.ok;
  report.impact = verdict.impact;

  report.headline = printable(headline_of_check(path, check_outcome));
  report.body = prose_of(check_outcome, seconds);
  report.json = check_json(path, check_outcome);
  report.dot = check_outcome.dot;
  return report;
}

reports::Part part_of_report(const std::string& name, const FileReport& report) {
  using reports::Part;
  std::string found = outcome_text(report.outcome, report.impact);
  if (!report.failures.empty()) found += fmt::format(": {}", fmt::join(report.failures, ", "));
  if (!report.reason.empty()) found += ": " + report.reason;

  switch (report.outcome) {
    case Outcome::crashed: return Part::not_passed(name, reports::Outcome::error, found);
    case Outcome::bad_input: return Part::not_passed(name, reports::Outcome::bad_input, found);
    case Outcome::invalid: return Part::not_passed(name, reports::Outcome::failed, found);
    case Outcome::unknown: return Part::not_passed(name, reports::Outcome::no_verdict, found);
    case Outcome::valid: break;
  }
  Part valid = Part::done(name, report.successes);
  if (report.impact.any()) valid.reason = found;
  return valid;
}

FileReport bad_input(const std::string& path, const std::string& problem) {
  return unchecked_file(path, Outcome::bad_input, problem, problem);
}

FileReport out_of_reach(const std::string& path, const std::string& reason) {
  FileReport report = unchecked_file(path, Outcome::unknown, reason, path + ": unknown");
  report.body = unwrapped_text({{"unknown", printable(reason)}});
  return report;
}

FileReport crashed_check(const std::string& path, const std::string& how) {
  return unchecked_file(path, Outcome::crashed, how, path + ": its process was " + how);
}

std::string to_message(const FileReport& report) { return to_json_line(report); }

FileReport file_report_from(const std::string& message) {
  return from_json_line<FileReport>(message);
}

}  // namespace faultline::cli
