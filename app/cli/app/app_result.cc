#include "app/cli/app/app_result.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "app/cli/app/accepted.h"
#include "app/cli/app/failure_output.h"
#include "app/cli/app/unchecked.h"
#include "app/explain/rules.h"
#include "app/explain/traffic_text.h"
#include "cli/common/colour.h"
#include "harness/scenario/text_values.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

using harness::AppFinding;
using harness::AppSearch;
using harness::KindResult;

constexpr std::size_t what_columns = 42;
constexpr std::size_t kind_rows_max = 14;

/// Lists as many names as fit into `columns`, as in "cut-off, move and 4 more".
std::string abridged(std::span<const std::string> names, std::size_t columns) {
  std::string text = fmt::format("{}", fmt::join(names, ", "));
  for (std::size_t shown = names.size() - 1; text.size() > columns && shown > 0; --shown)
    text = fmt::format("{} and {} more", fmt::join(names.first(shown), ", "), names.size() - shown);
  return text;
}

std::string summary_of(const AppResult& result) {
  const AppSearch& search = result.search;
  if (result.failures.size() > 1) return count_text(result.failures.size(), "distinct failure");
  if (search.worst) return result.finding().impact;

  std::string text = count_text(search.runs, "run") + " with faults";
  if (search.required_left > 0)
    text = fmt::format("{} of {}", search.required - search.required_left,
                       count_text(search.required, "required run"));
  if (const std::uint64_t inconclusive = sum_of(search, &KindResult::inconclusive))
    text += fmt::format(" ({} inconclusive)", inconclusive);
  if (const std::uint64_t storms = storms_in(search))
    text += ", including " + count_text(storms, "storm");
  text += fmt::format(", {:.0f} s", result.seconds);
  if (!result.options.shard.empty()) text += ", in shard " + result.options.shard;
  if (result.exit_code() == ExitCode::ok) return text;

  if (search.is_interrupted() && search.is_cut_short) text += ", then interrupted";
  const std::size_t untried = untried_kinds(search).size();
  const char* nothing = search.accepted.empty() ? "no failure in " : "only accepted failures in ";
  return (search.has_unconfirmed_failure ? "an unconfirmed failure in " : nothing) + text +
         (untried == 0 ? "" : fmt::format("; {} of fault not tried", count_text(untried, "kind")));
}

std::string failure_text(const KindResult& kind) {
  const harness::AppRunResult& run = *kind.example;
  std::vector<std::string> impact;
  for (const auto& [count, what] : {std::pair(run.counts.lost, "lost"),
                                    {run.counts.duplicated, "duplicated"},
                                    {run.counts.wrong, "wrong"},
                                    {run.counts.reordered, "reordered"}}) {
    if (count > 0) impact.push_back(fmt::format("{} {}", count, what));
  }

  const std::string& rule = run.findings.front().rule;
  if (const harness::WarningInfo* warning = harness::warning_of_rule(rule))
    impact = {std::string(name_of(warning->warning))};
  if (rule == harness::program_rules::stalled) impact = {"stalls"};
  if (rule == harness::program_rules::assertion_failed) impact = {"an assertion"};
  if (rule == harness::program_rules::check_failed) impact = {"a check"};
  if (exit_code_of(run) == ExitCode::internal) impact = {"no verdict"};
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
  if (!kind.is_planned && (kind.name == "bad-record" || kind.name == "repeat"))
    return "skipped: no record can be added to this input (input-and-faults.md)";
  if (!kind.is_planned)
    return "skipped: the application sent no request that this fault applies to";
  if (kind.runs == 0 && kind.missed > 0) return "not reached";
  if (kind.runs == 0) return kind.is_chosen || kind.required > 0 ? "not tried" : "skipped";
  if (kind.example) return failure_text(kind) + warnings_text(kind, result);
  if (kind.inconclusive == kind.runs) return "inconclusive" + warnings_text(kind, result);

  std::string text = result.search.is_cut_short && !result.search.worst ? "no failure" : "held";
  if (kind.accepted > 0) text = "an accepted failure in " + count_text(kind.accepted, "run");
  if (kind.required_made < kind.required) text += " so far";
  if (kind.inconclusive > 0) text += fmt::format(" ({} inconclusive)", kind.inconclusive);
  if (kind.partial > 0) text += fmt::format(" ({} compared only in part)", kind.partial);
  if (kind.most.duplicated > 0)
    text += fmt::format(" (up to {} duplicated, which is allowed)", kind.most.duplicated);
  if (kind.most.dead_letters > 0)
    text += " (up to " + count_text(kind.most.dead_letters, "dead letter") + ")";
  if (kind.most.exhausted > 0) text += fmt::format(" (up to {} exhausted)", kind.most.exhausted);
  if (kind.most.failed_requests > 0)
    text += " (up to " + count_text(kind.most.failed_requests, "failed request") + ")";
  return text + warnings_text(kind, result);
}

std::string baseline_result(const AppResult& result) {
  std::vector<std::string> parts;
  const harness::SystemTrace& system = *result.prepared->baselines.front().trace.system;
  if (system.has_checks) {
    using Request = harness::ClientRequest;
    parts.push_back(fmt::format(
        "{} of {} confirmed",
        std::ranges::count(system.requests, Request::Outcome::confirmed, &Request::outcome),
        count_text(system.requests.size(), "request")));
  }
  for (const auto& [trace, expectation] : result.prepared->baselines) {
    if (system.has_checks && expectation.program.writes.empty()) continue;
    std::string& text = parts.emplace_back();
    if (result.prepared->baselines.size() > 1) text += expectation.program.name + " ";
    if (!trace.input.empty()) text += fmt::format("{} in, ", trace.input.size());
    if (!expectation.refused.empty())
      text += fmt::format("{} refused, ", expectation.refused.size());
    text += fmt::format("{} out", trace.output.size());
    for (const std::string& output : expectation.empty_outputs)
      text += "; nothing to '" + output + "'";
  }

  const KindResult& repeated = result.search.baseline;
  if (repeated.example) parts.push_back(failure_text(repeated));
  if (repeated.accepted > 0) parts.emplace_back("an accepted failure");
  return fmt::format("{}{}", fmt::join(parts, "; "), warnings_text(repeated, result));
}

/// Merges the kinds of each group that have the same result, so that the table fits on a screen. If
/// it is still too long, also merges kinds with different warnings, and kinds that fail one rule.
std::vector<KindResult> grouped(const std::vector<KindResult>& kinds, const AppResult& result,
                                bool is_coarse = false) {
  const auto state_of = [&](const KindResult& kind) {
    return std::tuple(kind.group, kind.is_planned, kind.runs == 0, kind.runs == kind.inconclusive,
                      kind.accepted > 0, is_coarse ? "" : warnings_text(kind, result),
                      kind.example ? kind.example->findings.front().rule : "");
  };
  std::vector<KindResult> rows;
  std::vector<std::vector<std::string>> names;
  for (const KindResult& kind : kinds) {
    const auto same = std::ranges::find_if(rows, [&](const KindResult& row) {
      return !kind.group.empty() && (is_coarse || !kind.example) && state_of(row) == state_of(kind);
    });
    if (same == rows.end()) {
      rows.push_back(kind);
      names.push_back({kind.name});
    } else {
      same->add(kind);
      names[static_cast<std::size_t>(same - rows.begin())].push_back(kind.name);
    }
  }
  if (rows.size() > kind_rows_max && !is_coarse) return grouped(kinds, result, true);

  for (std::size_t index = 0; index < rows.size(); ++index) {
    if (names[index].size() == 1) continue;
    rows[index].name = rows[index].group;
    rows[index].what = abridged(names[index], what_columns - 2);
  }
  return rows;
}

void print_table(std::FILE* to, const AppResult& result) {
  const auto row = [&](std::string_view name, std::string_view what, const std::string& runs,
                       const std::string& required, std::string_view text) {
    fmt::print(to, "  {:<16}{:<{}}{:>4}{:>10}  {}\n", name, what, what_columns, runs, required,
               text);
  };
  row("FAULT", "", "RUNS", "REQUIRED", "RESULT");
  const std::size_t baselines = result.prepared->runs + (result.irregular != nullptr ? 1 : 0);
  row("none", "", std::to_string(baselines), "", baseline_result(result));
  const bool shows_each_kind = result.options.verbose || !result.options.faults.empty();
  for (const KindResult& kind :
       shows_each_kind ? result.search.kinds : grouped(result.search.kinds, result))
    row(kind.name, kind.what, std::to_string(kind.runs),
        kind.required == 0 ? "" : fmt::format("{} of {}", kind.required_made, kind.required),
        result_of_kind(kind, result));
}

std::string settle_text(const AppResult& result) {
  Duration longest{};
  bool awaits_surplus = false;
  for (const harness::Baseline& baseline : result.prepared->baselines) {
    longest = std::max(longest, baseline.expectation.limits.settle);
    awaits_surplus = awaits_surplus ||
                     baseline.expectation.program.guarantee != checkers::Guarantee::at_least_once;
  }

  const Duration rounded = std::chrono::round<std::chrono::seconds>(longest);
  const std::string time =
      rounded % 1h == Duration{} ? fmt::format("{} h", rounded / 1h) : harness::in_seconds(rounded);
  if (result.prepared->baselines.front().trace.system->has_checks)
    return fmt::format(
        "up to {} on the services' clocks for a check to hold (--settle); all of that time in {}",
        time, count_text(result.search.settled_runs, "run"));
  return fmt::format("{} on the program's clock for missing records{} (--settle)", time,
                     awaits_surplus ? ", and in one run of each kind for extra ones" : "");
}

/// Says whether a longer search is worth its time.
std::string exploration_text(const AppSearch& search) {
  const bool was_still_finding = search.last_new_run * 4 > search.runs * 3;
  const std::string found = count_text(search.behaviours, "behaviour") + " of the program, and ";
  if (was_still_finding && search.runs_left == 0)
    return found + "still new ones at the end; --budget makes more runs";
  if (was_still_finding)
    return fmt::format("{}still new ones at the end; --budget has up to {} to make", found,
                       count_text(search.runs_left, "more run"));
  return fmt::format("{}no new one in the last {}", found,
                     count_text(search.runs - search.last_new_run, "run"));
}

std::string matrix_text(const AppResult& result) {
  const reports::FaultMatrix& matrix = result.search.matrix;
  std::string text = matrix_summary(matrix);
  if (matrix.tested() == matrix.cells()) return text;
  if (!result.options.verbose) text += ". --verbose names the other cells";
  return text + (result.options.thorough ? "" : ". --thorough tests them all");
}

/// Returns all rows that qualify the verdict, with one row for each label.
std::vector<reports::Row> conditions_of(const AppResult& result) {
  std::vector<reports::Row> items{{"waited", settle_text(result)}};
  for (const harness::Baseline& baseline : result.prepared->baselines) {
    for (const harness::IoChannel& output : baseline.expectation.program.dead_letter)
      items.push_back(
          {"dead letters", "an input that reaches '" + output.item + "' is expected nowhere else"});
  }
  const AppSearch& search = result.search;
  for (const auto& [name, counts] : search.checks) {
    const auto& [runs, skipped] = counts;
    items.push_back(
        {"checks",
         fmt::format("'{}' ran {}{}", name, count_text(runs, "time"),
                     skipped > 0 ? ", and was skipped " + count_text(skipped, "time") : "")});
  }
  std::vector<std::string> excuses;
  for (const auto& [excuse, count] : search.excuses)
    excuses.push_back(fmt::format("{} {}", count, excuse));
  if (!excuses.empty())
    items.push_back(
        {"excused",
         fmt::format(
             "allowed differences from the baseline, in records over all runs: {} (app-verdict.md)",
             fmt::join(excuses, ", "))});
  if (search.has_outlasting_retries)
    items.push_back(
        {"retries", "it still retried after 1 h, so no fault has outlasted its retries"});
  if (!result.options.shard.empty())
    items.push_back(
        {"shard", result.options.shard + " of the search; --merge gives the verdict of all"});
  if (!search.worst) items.push_back({"matrix", matrix_text(result)});
  if (!search.worst) items.push_back({"explored", exploration_text(search)});
  if (!search.worst && search.rare_left > 0 && !result.options.thorough)
    items.push_back({"explored", "--thorough also requires " +
                                     count_text(search.rare_left, "more run") +
                                     " with rare bad records, rare paths and hour-long faults"});
  std::ranges::move(unchecked_in(result), std::back_inserter(items));

  std::vector<reports::Row> rows = result.conditions;
  for (const reports::Row& item : items) {
    const auto known = std::ranges::find(rows, item.label, &reports::Row::label);
    if (known != rows.end()) {
      known->text += "; " + item.text;
    } else {
      rows.push_back(item);
    }
  }
  return rows;
}

std::vector<std::string> unchecked_sentences(const AppResult& result) {
  std::vector<std::string> sentences;
  for (const reports::Row& row : unchecked_in(result))
    sentences.push_back(row.label + ": " + row.text);
  return sentences;
}

std::vector<harness::WarningInfo> warnings_of_all_kinds(const AppResult& result) {
  const std::vector<harness::Warning> baseline = warnings_of(result.search.baseline, result);
  std::set<harness::Warning> all(baseline.begin(), baseline.end());
  for (const KindResult& kind : result.search.kinds) {
    for (const harness::Warning warning : warnings_of(kind, result)) all.insert(warning);
  }

  std::vector<harness::WarningInfo> infos;
  std::ranges::copy_if(
      harness::warning_infos(), std::back_inserter(infos),
      [&](const harness::WarningInfo& info) { return all.contains(info.warning); });
  return infos;
}

/// Returns a sentence for each warning and each unchecked item. A test framework shows them,
/// because it hides the text of a test that passes.
std::vector<std::string> warning_sentences(const AppResult& result) {
  std::vector<std::string> sentences;
  for (const harness::WarningInfo& info : warnings_of_all_kinds(result))
    sentences.push_back(fmt::format("{}: {}", name_of(info.warning), info.meaning));
  if (result.search.is_deterministic == false || result.search.preempted_runs > 0)
    sentences.emplace_back("a run was not deterministic");
  // The merge says this for all shards together.
  for (const reports::Row& row : accepted_rows(result)) {
    if (result.options.shard.empty()) sentences.push_back(row.label + ": " + row.text);
  }
  std::ranges::move(unchecked_sentences(result), std::back_inserter(sentences));
  return sentences;
}

void print_warnings(std::FILE* to, const AppResult& result) {
  const std::vector<harness::WarningInfo> all = warnings_of_all_kinds(result);
  if (!all.empty())
    fmt::print(to,
               "\nWarnings do not fail the test. Pass --fail-on {} to treat one as a failure and "
               "write a report.\n",
               name_of(all.front().warning));
  for (const harness::WarningInfo& info : all) {
    fmt::print(to, "  {:<16}{}\n", name_of(info.warning), info.meaning);
    if (info.warning == harness::Warning::aborted_input && result.irregular != nullptr &&
        result.irregular->trace.client.reads_aborted)
      fmt::print(to, "  {:<16}it fetches with isolation.level=read_uncommitted\n", "");
    const std::set<std::string>& blocking = result.search.blocking_records;
    if (info.warning == harness::Warning::blocked && !blocking.empty())
      fmt::print(to, "  {:<16}bad records that blocked it: {}\n", "",
                 abridged(std::vector(blocking.begin(), blocking.end()), 70));
  }
}

void print_repetition(std::FILE* to, const AppResult& result) {
  if (result.search.preempted_runs > 0) {
    fmt::print(
        to,
        "\n{} may not repeat: a thread computed for 10 s without a system call, so Faultline "
        "preempted it in real time. A sleep in such a loop avoids that.\n",
        count_text(result.search.preempted_runs, "run"));
  } else if (result.search.is_deterministic == false) {
    fmt::print(to,
               "\nA run was not deterministic: the program has an input that Faultline does not "
               "control (docs/guides/applications/input-and-faults.md).\n");
    if (!result.search.difference.empty())
      fmt::print(to, "Faultline has compared its system calls: {}\n", result.search.difference);
  }
}

std::vector<reports::Row> shortcuts_of(const harness::AppSearch& search) {
  std::vector<reports::Row> rows;
  if (search.batched > 0) rows.push_back({"in a batch", count_text(search.batched, "fault")});
  if (!search.batching_obstacle.empty()) rows.push_back({"no batches", search.batching_obstacle});
  for (const auto& [reason, count] : search.unbatched)
    rows.push_back({"again alone", count_text(count, "fault") + ", because " + reason});
  if (search.coalesced > 0)
    rows.push_back(
        {"coalesced", "idle timers fired late in " + count_text(search.coalesced, "further run")});
  if (search.has_bad_coalescing)
    rows.push_back({"coalescing", "was turned off, because a warning did not recur without it"});
  if (search.starts.copied > 0)
    rows.push_back({"from a copy", count_text(search.starts.copied, "start")});
  for (const auto& [reason, count] : search.starts.cold)
    rows.push_back({"cold", count_text(count, "start") + ", because " + reason});
  if (search.has_bad_copy)
    rows.push_back({"copies", "were turned off, because one has behaved unlike its original"});
  return rows;
}

nlohmann::ordered_json row_json(const KindResult& kind) {
  nlohmann::ordered_json row{{"runs", kind.runs},
                             {"required", kind.required},
                             {"required_made", kind.required_made},
                             {"failures", kind.failures},
                             {"accepted", kind.accepted},
                             {"inconclusive", kind.inconclusive},
                             {"warnings", nlohmann::ordered_json::object()}};
  for (const auto& [warning, runs] : kind.warnings)
    row["warnings"][std::string(name_of(warning))] = runs;
  if (!kind.example) return row;

  const harness::RecordCounts& counts = kind.example->counts;
  row.update({{"rule", kind.example->findings.front().rule},
              {"cause", kind.example->findings.front().cause},
              {"mistake", kind.example->findings.front().mistake},
              {"records_expected", counts.expected},
              {"records_lost", counts.lost},
              {"records_duplicated", counts.duplicated},
              {"records_wrong", counts.wrong},
              {"records_reordered", counts.reordered}});
  return row;
}

reports::TestCase test_case_of(const KindResult& kind, const AppResult& result) {
  using Status = reports::TestCase::Status;
  // With --keep-going each failure is a case of its own, so that it counts once.
  if (kind.example && !result.options.keep_going) {
    const AppFinding& finding = kind.example->findings.front();
    const bool is_error = exit_code_of(*kind.example) == ExitCode::internal;
    return {kind.name,
            "",
            is_error ? Status::error : Status::failure,
            finding.rule,
            finding.text(),
            all_fixes_of(finding)};
  }

  const AppSearch& search = result.search;
  if (!search.worst && kind.inconclusive > 0 && (kind.lacks_verdict() || search.needs_option))
    return {kind.name, "", Status::error, "inconclusive",
            count_text(kind.inconclusive, "run") + " had no verdict"};
  if (!search.worst && (kind.lacks_verdict() || kind.required_made < kind.required))
    return {kind.name, "", Status::error, "incomplete",
            fmt::format("the fault was injected in {} of {}", kind.runs,
                        count_text(kind.required, "required run"))};

  reports::TestCase test{
      .name = kind.name, .status = Status::passed, .message = result_of_kind(kind, result)};
  if (!warnings_of(kind, result).empty()) test.status = Status::affected;
  if (kind.runs == 0 || kind.example || kind.accepted > 0) test.status = Status::skipped;
  return test;
}

}  // namespace

void AppResult::set_search(const AppSearch& made) {
  search = made;
  failures.clear();
  for (const harness::DistinctFailure& one : search.failures)
    failures.push_back({one, one.example.result.findings.front()});
}

AppFinding AppResult::finding() const {
  return failures.empty() ? AppFinding() : failures.front().finding;
}

std::vector<harness::Program> AppResult::applications() const {
  std::vector<harness::Program> all;
  for (const harness::Baseline& baseline : prepared->baselines)
    all.push_back(baseline.expectation.program);
  return all;
}

harness::SearchVerdict AppResult::verdict() const {
  return verdict_on(search, finding(), applications(), !options.shard.empty());
}

void print_verdict(std::FILE* to, const AppResult& result) {
  const Colour passed = result.search.accepted.empty() ? Colour::green : Colour::yellow;
  const Colour colour = result.exit_code() == ExitCode::ok ? passed : Colour::red;
  fmt::print(to, "{}: {}\n", coloured(to, colour, result.verdict().words), summary_of(result));
  std::vector<reports::Row> rows = failure_rows(result);
  std::ranges::move(accepted_rows(result), std::back_inserter(rows));
  fmt::print(to, "{}\n", reports::rows_text(rows));

  for (const harness::Baseline& baseline : result.prepared->baselines) {
    if (const std::string crashes = harness::crashes_in(baseline.trace); !crashes.empty())
      fmt::print(to, "Warning: {}\n\n", crashes);
  }
  print_table(to, result);
  fmt::print(
      to, "\n{}{}",
      reports::rows_text(traffic_rows(result.prepared->applications(), result.options.verbose)),
      reports::rows_text(conditions_of(result)));
  if (result.options.verbose)
    fmt::print(to, "\n{}", reports::rows_text(shortcuts_of(result.search)));
  if (const std::string untested = untested_text(result.search.matrix);
      result.options.verbose && !result.search.worst && !untested.empty())
    fmt::print(to, "\nThe cells of the matrix that were not tested:\n{}", untested);
  print_warnings(to, result);
  std::fflush(to);
}

void print_ending(std::FILE* to, const AppResult& result) {
  if (!result.stale_reports.empty())
    fmt::print(to, "\n{}", reports::rows_text(result.stale_reports));
  print_repetition(to, result);
  if (!result.kept_folder.empty())
    fmt::print(to, "\nKept {} in {}{}\n", count_text(result.kept_files, "file"), result.kept_folder,
               result.kept_files == 0 ? ": no path of --keep existed at the end of a run" : "");

  if (!result.failures.empty())
    fmt::print(to, "{}", failure_ending(to, result.failures.back(), result));
}

nlohmann::ordered_json result_json(const AppResult& result) {
  const AppSearch& search = result.search;
  std::size_t records = 0;
  for (const harness::Baseline& baseline : result.prepared->baselines)
    records += baseline.trace.output.size();
  const ExitCode status = result.exit_code();

  nlohmann::ordered_json json{
      {"verdict", result.verdict().words},
      {"exit_code", static_cast<int>(status)},
      {"violated", search.worst && status != ExitCode::internal &&
                       search.worst->result.severity != harness::RunResult::Outcome::vacuous},
      {"warnings", warning_sentences(result)},
      {"unchecked", unchecked_sentences(result)},
      {"guarantee", result.options.guarantee},
      {"like", result.options.like},
      {"baseline", {{"input", result.prepared->input_size()}, {"output", records}}},
      {"runs", search.runs},
      {"stopped_by", harness::name_of(search.stop)},
      {"inconclusive_runs", sum_of(search, &KindResult::inconclusive)},
      {"settled_runs", search.settled_runs},
      {"storms", storms_in(search)},
      {"required_runs", search.required},
      {"required_runs_left", search.required_left},
      {"required_runs_missed", sum_of(search, &KindResult::missed)},
      {"rare_runs_left", search.rare_left},
      {"behaviours", search.behaviours},
      {"last_new_behaviour_in_run", search.last_new_run},
      {"excuses", search.excuses},
      {"untried", untried_kinds(search)},
      {"unmet_assertions", unmet_assertions(result)},
      {"wall_seconds", result.seconds}};

  for (const reports::Row& row : traffic_rows(result.prepared->applications(), true))
    json["traffic"].push_back(row.text);
  for (const reports::Row& row : conditions_of(result)) json["conditions"][row.label] = row.text;
  for (const reports::Row& row : result.stale_reports) {
    nlohmann::ordered_json& stale = json["conditions"][row.label];
    stale = stale.is_null() ? row.text : stale.get<std::string>() + "; " + row.text;
  }
  if (!result.kept_folder.empty())
    json["kept"] = {{"folder", result.kept_folder}, {"files", result.kept_files}};
  if (!result.options.shard.empty())
    json["shard"] = {{"part", result.options.shard}, {"of_test", result.identity}};
  json["starts"] = {{"copied", search.starts.copied}, {"cold", search.starts.cold}};
  json["shortcuts"] = {{"batched", search.batched},
                       {"again_alone", search.unbatched},
                       {"no_batches_because", search.batching_obstacle},
                       {"coalesced", search.coalesced}};
  if (search.is_deterministic) json["deterministic"] = *search.is_deterministic;
  if (search.baseline.runs > 0) json["faults"]["none"] = row_json(search.baseline);
  for (const KindResult& kind : search.kinds) json["faults"][kind.name] = row_json(kind);
  for (const auto& [name, counts] : search.checks)
    json["checks"][name] = {{"runs", counts.first}, {"skipped", counts.second}};
  json["matrix"] = matrix_json(search.matrix);
  json["complete"] = is_search_complete(result);
  json["accepted"] = accepted_json(result);
  json["failures"] = nlohmann::ordered_json::array();
  for (const ReportedFailure& one : result.failures)
    json["failures"].push_back(failure_json(one, result));
  if (search.worst) json["failure"] = failure_json(result.failures.front(), result);
  return json;
}

std::vector<reports::TestCase> test_cases_of(const AppResult& result) {
  std::vector<reports::TestCase> cases;
  if (result.search.baseline.runs > 0)
    cases.push_back(test_case_of(result.search.baseline, result));
  for (const KindResult& kind : result.search.kinds) cases.push_back(test_case_of(kind, result));

  for (const ReportedFailure& one : result.failures) {
    if (result.options.keep_going) cases.push_back(test_case_of_failure(one));
  }
  std::ranges::move(accepted_cases(result), std::back_inserter(cases));

  // No kind has the reason if, for example, Ctrl-C came after the required runs.
  constexpr reports::TestCase::Status error = reports::TestCase::Status::error;
  if (!result.search.worst && result.exit_code() != ExitCode::ok &&
      std::ranges::count(cases, error, &reports::TestCase::status) == 0)
    cases.push_back({"search", "", error, result.verdict().words, summary_of(result)});

  for (const reports::Row& row : unchecked_in(result))
    cases.push_back({.name = row.label + ": " + row.text,
                     .status = reports::TestCase::Status::skipped,
                     .message = row.text});
  return cases;
}

}  // namespace faultline::cli
