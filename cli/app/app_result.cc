#include "cli/app/app_result.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "base/shell_quote.h"
#include "cli/common/colour.h"
#include "cli/testing/consent.h"
#include "harness/faults/words.h"
#include "harness/programs/application/baseline.h"
#include "harness/programs/application/findings/mistakes.h"
#include "harness/programs/application/findings/warnings.h"
#include "harness/programs/application/records/channel.h"
#include "reports/explanation_text.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

std::string count_text(std::uint64_t count, std::string_view noun) {
  return harness::counted(static_cast<std::int64_t>(count), noun);
}

std::vector<std::string> untried_kinds(const AppSearch& search) {
  std::vector<std::string> names;
  for (const KindResult& kind : search.kinds) {
    if (kind.is_untried()) names.push_back(kind.name);
  }
  return names;
}

/// Returns the warning that `rule` reports, or nullptr if there is none.
const harness::WarningInfo* warning_of_rule(std::string_view rule) {
  const std::span<const harness::WarningInfo> infos = harness::warning_infos();
  const auto found = std::ranges::find(infos, rule, &harness::WarningInfo::rule);
  return found == infos.end() ? nullptr : &*found;
}

/// Returns the application that has failed, or else the application from the command line.
const harness::Program& subject_of(const AppResult& result) {
  for (const harness::Program& application : result.applications) {
    const std::string metric = std::string(harness::failed_application_prefix) + application.name;
    if (result.search.worst && metric_of(result.search.worst->report, metric) > 0)
      return application;
  }
  return result.program;
}

std::size_t records_without_faults(const AppResult& result) {
  std::size_t records = 0;
  for (const harness::Observation& seen : *result.baseline) records += seen.output.size();
  return records;
}

/// Returns the messages of the required assertions that no run has satisfied, with or without
/// faults.
std::vector<std::string> unmet_assertions(const AppResult& result) {
  std::map<std::string, bool> is_met = result.search.assertions;
  for (const harness::Observation& seen : *result.baseline) {
    for (const auto& [message, assertion] : seen.assertions) {
      if (assertion.must_be_met) is_met[message] = is_met[message] || assertion.is_met;
    }
  }

  std::vector<std::string> unmet;
  for (const auto& [message, was_met] : is_met) {
    if (!was_met) unmet.push_back(message);
  }
  return unmet;
}

/// Returns a text such as "exactly-once" or "at-least-once in pricing and exactly-once in ledger".
std::string promises_of(const AppResult& result) {
  std::vector<std::string> promises;
  for (const harness::Program& application : result.applications) {
    const std::string where = result.applications.size() > 1 ? " in " + application.name : "";
    if (!application.writes.empty())
      promises.push_back(std::string(harness::name_of(application.guarantee)) + where);
  }
  return promises.empty() ? "the assertions" : harness::listed(promises);
}

std::string verdict_of(const AppResult& result) {
  const std::string guarantee(harness::name_of(subject_of(result).guarantee));
  if (!result.search.worst) {
    if (result.exit_code() == ExitCode::ok) return promises_of(result) + " held";
    if (result.search.interrupted) return "interrupted";
    return result.exit_code() == ExitCode::no_verdict ? "incomplete" : "tested nothing";
  }

  if (result.exit_code() == ExitCode::internal) return "no verdict";
  if (!result.search.worst->report.has_violation()) return "tested nothing";
  if (result.finding.rule == harness::program_rules::stalled) return "stalled";
  if (result.finding.rule == harness::program_rules::assertion_failed) return "failed";
  const harness::WarningInfo* warning = warning_of_rule(result.finding.rule);
  const bool breaks_guarantee =
      warning == nullptr ||
      (warning->warning == harness::Warning::aborted_input && guarantee != "at-least-once");
  return breaks_guarantee ? guarantee + " is broken" : "failed";
}

std::string summary_of(const AppResult& result) {
  const std::string& finding = result.finding.text;
  if (result.search.worst) return result.failure ? finding.substr(0, finding.find(": ")) : finding;

  std::string runs = fmt::format("{} with faults, {:.0f} s", count_text(result.search.runs, "run"),
                                 result.seconds);
  const std::vector<std::string> untried = untried_kinds(result.search);
  if (!untried.empty())
    return fmt::format("no failure in {}; {} of fault not tried", runs,
                       count_text(untried.size(), "kind"));
  return result.search.required_runs_left == 0 ? runs : runs + "; the search was cut short";
}

std::string failure_text(const KindResult& kind) {
  const harness::SeedReport& report = *kind.example;
  std::vector<std::string> impact;
  for (const char* what : {"lost", "duplicated", "wrong", "reordered"}) {
    if (const std::uint64_t count = metric_of(report, std::string("records_") + what))
      impact.push_back(fmt::format("{} {}", count, what));
  }

  const std::string rule = first_finding(report).rule;
  if (const harness::WarningInfo* warning = warning_of_rule(rule))
    impact = {std::string(name_of(warning->warning))};
  if (rule == harness::program_rules::stalled) impact = {"stalls"};
  if (rule == harness::program_rules::assertion_failed) impact = {"an assertion"};
  if (exit_code_of_run(report) == ExitCode::internal) impact = {"no verdict"};
  return fmt::format("{} (fails in {})", fmt::join(impact, ", "), count_text(kind.failures, "run"));
}

/// Returns the warnings that do not fail the test.
std::vector<harness::Warning> warnings_of(const KindResult& kind, const AppResult& result) {
  std::vector<harness::Warning> warnings;
  for (const auto& [warning, runs] : kind.warnings) {
    if (!is_failure(result.program, warning)) warnings.push_back(warning);
  }
  return warnings;
}

std::string warnings_text(const KindResult& kind, const AppResult& result) {
  std::vector<std::string_view> names;
  for (const harness::Warning warning : warnings_of(kind, result))
    names.push_back(name_of(warning));
  return names.empty() ? "" : fmt::format("; warning: {}", fmt::join(names, ", "));
}

std::string result_of_kind(const KindResult& kind, const AppResult& result) {
  if (!kind.is_planned)
    return "skipped: the application sent no request that this fault applies to";
  if (kind.runs == 0) return kind.is_chosen ? "not tried" : "skipped";
  if (kind.example) return failure_text(kind) + warnings_text(kind, result);

  std::string text = "held";
  if (kind.most_duplicated > 0)
    text += fmt::format(" (up to {} duplicated, which is allowed)", kind.most_duplicated);
  if (kind.most_dead_letters > 0)
    text += " (up to " + count_text(kind.most_dead_letters, "dead letter") + ")";
  if (kind.most_failed_requests > 0)
    text += " (up to " + count_text(kind.most_failed_requests, "failed request") + ")";
  return text + warnings_text(kind, result);
}

std::string baseline_result(const AppResult& result) {
  std::string text;
  for (std::size_t index = 0; index < result.applications.size(); ++index) {
    const harness::Observation& baseline = (*result.baseline)[index];
    if (result.applications.size() > 1)
      text += (index > 0 ? "; " : "") + result.applications[index].name + " ";
    if (!baseline.input.empty()) text += fmt::format("{} in, ", baseline.input.size());
    if (!baseline.refused_requests.empty())
      text += fmt::format("{} refused, ", baseline.refused_requests.size());
    text += fmt::format("{} out", baseline.output.size());

    for (const std::string& output : result.applications[index].writes) {
      const std::string name = output == harness::standard_output ? "" : output;
      if (std::ranges::count(baseline.output, name, &checkers::OutputRecord::topic) == 0)
        text += "; nothing to '" + output + "'";
    }
  }

  const KindResult& repeated = result.search.baseline;
  return text + (repeated.example ? "; " + failure_text(repeated) : "") +
         warnings_text(repeated, result);
}

void print_table(std::FILE* to, const AppResult& result) {
  const auto row = [&](std::string_view name, std::string_view what, const std::string& runs,
                       std::string_view text) {
    fmt::print(to, "  {:<16}{:<42}{:>4}  {}\n", name, what, runs, text);
  };
  row("FAULT", "", "RUNS", "RESULT");
  row("none", "", std::to_string(result.baseline_runs), baseline_result(result));
  for (const KindResult& kind : result.search.kinds)
    row(kind.name, kind.what, std::to_string(kind.runs), result_of_kind(kind, result));
}

std::set<harness::Warning> warnings_of_all_kinds(const AppResult& result) {
  const std::vector<harness::Warning> baseline = warnings_of(result.search.baseline, result);
  std::set<harness::Warning> all(baseline.begin(), baseline.end());
  for (const KindResult& kind : result.search.kinds) {
    for (const harness::Warning warning : warnings_of(kind, result)) all.insert(warning);
  }
  return all;
}

std::string unmet_assertion_text(const std::string& message) {
  return fmt::format("the assertion '{}' was never reached, or never true", message);
}

/// Returns a sentence for each warning and limit. A test framework shows them, because it hides the
/// text of a test that passes.
std::vector<std::string> warning_sentences(const AppResult& result) {
  std::vector<std::string> sentences;
  const std::set<harness::Warning> all = warnings_of_all_kinds(result);
  for (const harness::WarningInfo& info : harness::warning_infos()) {
    if (all.contains(info.warning))
      sentences.push_back(fmt::format("{}: {}", name_of(info.warning), info.meaning));
  }

  for (const std::string& message : unmet_assertions(result))
    sentences.push_back(unmet_assertion_text(message));
  if (result.search.is_deterministic == false)
    sentences.emplace_back("a run was not deterministic");
  if (!result.search.worst && result.search.required_runs_left > 0)
    sentences.emplace_back("the search was cut short");
  return sentences;
}

void print_warnings(std::FILE* to, const AppResult& result) {
  const std::set<harness::Warning> all = warnings_of_all_kinds(result);
  if (all.empty()) return;

  fmt::print(to,
             "\n"
             "Warnings do not fail the test. Pass --fail-on {} to treat one as a failure and write "
             "a report.\n",
             name_of(*all.begin()));
  for (const harness::WarningInfo& info : harness::warning_infos()) {
    if (!all.contains(info.warning)) continue;
    fmt::print(to, "  {:<16}{}\n", name_of(info.warning), info.meaning);
    if (info.warning == harness::Warning::standstill && result.search.has_unavoidable_standstill)
      fmt::print(to,
                 "  {:<16}librdkafka does not retry a failed OffsetFetch (its issue 5586); no "
                 "program can avoid that\n",
                 "");
  }
  if (all.contains(harness::Warning::aborted_input) &&
      result.baseline->front().wire.reads_uncommitted)
    fmt::print(to, "  {:<16}it fetches with isolation.level=read_uncommitted\n", "");
}

/// Prints caveats about the search, such as runs that were not reproducible and faults that were
/// not tried.
void print_limits(std::FILE* to, const AppResult& result) {
  const AppSearch& search = result.search;
  if (search.is_deterministic == false)
    fmt::print(to,
               "\n"
               "A run was not deterministic: the program has an input that Faultline does not "
               "control (docs/applications/reference.md).\n");
  if (!result.irregular_input_note.empty()) fmt::print(to, "\n{}\n", result.irregular_input_note);
  if (search.worst || search.interrupted) return;

  if (search.required_runs_missed > 0)
    fmt::print(to, "\nIn {} the program never sent the request that the fault targets.\n",
               count_text(search.required_runs_missed, "run"));
  if (search.required_runs_left == 0) return;
  fmt::print(to,
             "\n"
             "The search ended {} before every fault had been tried at every request. Omit "
             "--budget and --runs to try them all.\n",
             count_text(search.required_runs_left, "run"));
}

std::string report_path(const AppResult& result) {
  return result.failure->written_to + "/report.html";
}
std::string command_of(const AppResult& result) {
  return shell_quote(result.options.program) + " run " + shell_quote(report_path(result)) + " " +
         consent_option;
}

nlohmann::ordered_json row_json(const KindResult& kind) {
  nlohmann::ordered_json row{{"runs", kind.runs},
                             {"failures", kind.failures},
                             {"warnings", nlohmann::ordered_json::object()}};
  for (const auto& [warning, runs] : kind.warnings)
    row["warnings"][std::string(name_of(warning))] = runs;
  if (!kind.example) return row;

  row["rule"] = first_finding(*kind.example).rule;
  for (const harness::Metric& metric : kind.example->metrics) {
    if (!metric.id.starts_with("warning_") && metric.id.find(':') == std::string::npos)
      row[metric.id] = metric.count;
  }
  return row;
}

reports::TestCase test_case_of(const KindResult& kind, const AppResult& result) {
  using Status = reports::TestCase::Status;
  if (kind.example) {
    const RunFinding finding = first_finding(*kind.example);
    const Status status =
        exit_code_of_run(*kind.example) == ExitCode::internal ? Status::error : Status::failure;
    return {kind.name, "", status, finding.rule, finding.text, finding.fix()};
  }
  if (kind.is_untried() && !result.search.worst)
    return {kind.name, "", Status::error, "incomplete",
            "the search ended before this fault was tried"};

  reports::TestCase test{.name = kind.name, .message = result_of_kind(kind, result)};
  if (!warnings_of(kind, result).empty()) test.status = Status::affected;
  if (kind.runs == 0) test.status = Status::skipped;
  return test;
}

}  // namespace

std::string RunFinding::fix() const { return std::string(harness::mistakes::fix_of(mistake)); }

RunFinding first_finding(const harness::SeedReport& report) {
  if (!report.crash.empty()) return {"crash", "the process of the run was " + report.crash};
  const nlohmann::json finding = nlohmann::json::parse(report.findings).at(0);
  return {finding.at("anomaly"), finding.at("text"), finding.value("variant", "")};
}

ExitCode AppResult::exit_code() const {
  if (search.worst) return exit_code_of_run(search.worst->report);
  if (search.interrupted) return ExitCode::interrupted;
  if (!untried_kinds(search).empty()) return ExitCode::no_verdict;
  return std::ranges::any_of(search.kinds, &KindResult::runs) ? ExitCode::ok : ExitCode::vacuous;
}

void print_result(std::FILE* to, const AppResult& result) {
  const Colour colour = result.exit_code() == ExitCode::ok ? Colour::green : Colour::red;
  fmt::print(to, "{}: {}\n\n", coloured(to, colour, verdict_of(result)), summary_of(result));
  for (const harness::Observation& seen : *result.baseline) {
    if (const std::string crashes = harness::crashes_in(seen); !crashes.empty())
      fmt::print(to, "Warning: {}\n\n", crashes);
  }
  print_table(to, result);
  fmt::print(to, "\n{}", reports::rows_text(result.conditions));
  print_warnings(to, result);
  for (const std::string& message : unmet_assertions(result))
    fmt::print(to, "\nWarning: {}.\n", unmet_assertion_text(message));
  print_limits(to, result);

  if (result.failure) {
    const std::vector<std::string>& passed = result.program.pass_environment;
    const std::string condition =
        passed.empty() ? "" : ", with " + harness::listed(passed) + " in your environment";
    fmt::print(to, "\n{}\nReport: {}\nTo replay it{}:\n{}\n",
               reports::chain_text(result.failure->explanation), report_path(result), condition,
               coloured(to, Colour::plain, command_of(result)));
  } else if (!result.finding.fix().empty()) {
    fmt::print(to, "\n{}", reports::fix_text(result.finding.fix()));
  }
}

nlohmann::ordered_json result_json(const AppResult& result) {
  const AppSearch& search = result.search;
  nlohmann::ordered_json json{{"verdict", verdict_of(result)},
                              {"exit_code", static_cast<int>(result.exit_code())},
                              {"violated", search.worst && search.worst->report.has_violation()},
                              {"warnings", warning_sentences(result)},
                              {"guarantee", result.options.guarantee},
                              {"like", result.options.like},
                              {"baseline",
                               {{"input", result.baseline->front().input.size()},
                                {"output", records_without_faults(result)}}},
                              {"runs", search.runs},
                              {"required_runs_left", search.required_runs_left},
                              {"required_runs_missed", search.required_runs_missed},
                              {"untried", untried_kinds(search)},
                              {"unmet_assertions", unmet_assertions(result)},
                              {"wall_seconds", result.seconds}};

  for (const reports::Row& row : result.conditions) json["conditions"][row.label] = row.text;
  if (search.is_deterministic) json["deterministic"] = *search.is_deterministic;
  if (search.baseline.runs > 0) json["faults"]["none"] = row_json(search.baseline);
  for (const KindResult& kind : search.kinds) json["faults"][kind.name] = row_json(kind);
  if (!search.worst) return json;

  const RunFinding& finding = result.finding;
  json["failure"] = {{"rule", finding.rule},
                     {"text", finding.text},
                     {"mistake", finding.mistake},
                     {"fix", finding.fix()}};
  json["failure"]["application"] = subject_of(result).name;
  if (!result.failure) return json;
  json["failure"]["faults"] = result.failure->scenario.faults.size();
  json["failure"]["report"] = report_path(result);
  json["failure"]["command"] = command_of(result);
  return json;
}

std::vector<reports::TestCase> test_cases_of(const AppResult& result) {
  std::vector<reports::TestCase> cases;
  if (result.search.baseline.runs > 0)
    cases.push_back(test_case_of(result.search.baseline, result));
  for (const KindResult& kind : result.search.kinds) cases.push_back(test_case_of(kind, result));
  return cases;
}

}  // namespace faultline::cli
