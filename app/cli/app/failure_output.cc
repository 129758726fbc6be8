#include "app/cli/app/failure_output.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "app/cli/app/causes_json.h"
#include "app/project/accept_tables.h"
#include "base/shell_quote.h"
#include "cli/common/colour.h"
#include "cli/testing/consent.h"
#include "reports/explanation_text.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

using harness::AppFinding;

std::vector<reports::Row> cause_rows(const AppFinding& finding) {
  std::vector<reports::Row> rows;
  for (const reports::CauseGroup& group : finding.groups)
    rows.push_back({fmt::format("cause {}", rows.size() + 1), reports::group_text(group)});
  if (rows.size() < 2) rows = {{"cause", finding.cause}};
  rows.push_back({"first error", finding.error_line});
  std::erase_if(rows, [](const reports::Row& row) { return row.text.empty(); });
  return rows;
}

std::string id_text(const ReportedFailure& failure) {
  return failure.ids.empty() ? failure.finding.rule : failure_key(failure.ids.front());
}

std::string tables_to_accept(const ReportedFailure& failure, const AppResult& result) {
  // Without a triage, only the report completes the ids.
  const AppOptions& options = result.options;
  const bool has_ids =
      failure.report || options.keep_going || !options.accepted.empty() || options.tested.real_time;
  return has_ids ? harness::accept_tables_for(failure.ids, options.test_name.value_or("")) : "";
}

bool can_replay(const ReportedFailure& failure) {
  return failure.report || !failure.scenario_file.empty();
}

std::string report_path(const ReportedFailure& failure) {
  return failure.report->written_to + "/report.html";
}

std::string command_of(const ReportedFailure& failure, const AppResult& result) {
  const std::string run =
      failure.report
          ? shell_quote(report_path(failure))
          : fmt::format("{} --seed {}", shell_quote(failure.scenario_file), failure.example.seed);
  return shell_quote(result.options.program) + " run " + run + " " + consent_option;
}

std::string replay_text(std::FILE* to, const ReportedFailure& failure, const AppResult& result) {
  std::vector<std::string> passed;
  for (const harness::Program& application : result.applications()) {
    for (const std::string& name : application.pass_environment) {
      if (std::ranges::count(passed, name) == 0) passed.push_back(name);
    }
  }
  const std::string prefix = passed.empty() ? "" : result.options.exec_prefix;
  const std::string condition = passed.empty() || !prefix.empty()
                                    ? ""
                                    : ", with " + harness::listed(passed) + " in your environment";
  return fmt::format(
      "\n{}\nTo replay it{} (`debug` in place of `run` stops it at a step):\n{}\n",
      failure.report ? "Report: " + report_path(failure) : "The report was not finished.",
      condition, coloured(to, Colour::plain, prefix + command_of(failure, result)));
}

}  // namespace

std::string all_fixes_of(const AppFinding& finding) {
  if (finding.groups.size() < 2) return finding.fix;
  std::vector<std::string> lines;
  for (std::size_t index = 0; index < finding.groups.size(); ++index) {
    if (const std::string& fix = finding.groups[index].fix; !fix.empty())
      lines.push_back(fmt::format("For cause {}: {}", index + 1, fix));
  }
  return fmt::format("{}", fmt::join(lines, "\n"));
}

std::vector<reports::Row> failure_rows(const AppResult& result) {
  if (result.failures.size() < 2) return cause_rows(result.finding());
  std::vector<reports::Row> rows;
  for (const ReportedFailure& one : result.failures)
    rows.push_back({fmt::format("failure {}", rows.size() + 1),
                    fmt::format("{}, in {}", id_text(one), count_text(one.runs.size(), "run"))});
  return rows;
}

std::string failure_heading(std::size_t index, const AppResult& result) {
  if (result.failures.size() < 2) return "";
  const ReportedFailure& failure = result.failures.at(index);
  return fmt::format(
      "\nFailure {} of {}, {}: {}\n{}", index + 1, result.failures.size(),
      words_for_failure(failure.example.result, failure.finding, result.applications()),
      failure.finding.impact, reports::rows_text(cause_rows(failure.finding)));
}

std::string failure_ending(std::FILE* to, const ReportedFailure& failure, const AppResult& result) {
  std::string text;
  if (!failure.report && !failure.has_printed_fix && !all_fixes_of(failure.finding).empty())
    text += "\n" + reports::fix_text(all_fixes_of(failure.finding));

  // A test on the command line reads no file.
  const std::string tables = tables_to_accept(failure, result);
  if (result.options.test_name && !tables.empty()) {
    const bool is_whole = result.options.keep_going ||
                          std::ranges::all_of(failure.ids, &harness::FailureId::has_cause);
    text += fmt::format("\nTo accept this failure, append to faultline.toml{}:\n{}",
                        is_whole ? "" : " (--keep-going lists all its faults)", tables);
  }
  return can_replay(failure) ? text + replay_text(to, failure, result) : text;
}

reports::TestCase test_case_of_failure(const ReportedFailure& failure) {
  using Status = reports::TestCase::Status;
  const bool is_error = exit_code_of(failure.example.result) == ExitCode::internal;
  return {.name = id_text(failure),
          .status = is_error ? Status::error : Status::failure,
          .type = failure.finding.rule,
          .message = failure.finding.text(),
          .details = all_fixes_of(failure.finding)};
}

nlohmann::ordered_json failure_json(const ReportedFailure& failure, const AppResult& result) {
  const AppFinding& finding = failure.finding;
  nlohmann::ordered_json json{
      {"rule", finding.rule},
      {"text", finding.text()},
      {"impact", finding.impact},
      {"cause", finding.cause},
      {"first_error_line", finding.error_line},
      {"mistake", finding.mistake},
      {"fix", finding.fix},
      {"application", finding.application.empty() ? result.program.name : finding.application},
      {"first_in_run", failure.first_run},
      {"id", id_text(failure)},
      {"runs", failure.runs.size()},
      {"accept", tables_to_accept(failure, result)}};
  if (!finding.check.empty()) json["check"] = finding.check;
  add_causes(json, failure.report ? failure.report->explanation.groups : finding.groups);
  if (can_replay(failure)) json["command"] = command_of(failure, result);
  if (!failure.report) return json;

  json["faults"] = failure.report->scenario.faults.size();
  const reports::Explanation& explanation = failure.report->explanation;
  for (const auto& [title, steps] : explanation.sequences) {
    nlohmann::ordered_json& sequence = json["sequences"].emplace_back();
    sequence["title"] = title;
    for (const reports::SequenceStep& step : steps)
      sequence["steps"].push_back(
          {{"from", step.from}, {"to", step.to}, {"label", step.label}, {"problem", step.problem}});
  }
  json["report"] = report_path(failure);
  return json;
}

}  // namespace faultline::cli
