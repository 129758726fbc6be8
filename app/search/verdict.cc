#include "app/search/verdict.h"

#include <algorithm>
#include "base/check.h"
#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

bool is_inconclusive(const AppSearch& search) {
  return search.needs_option || std::ranges::any_of(search.kinds, [](const KindResult& kind) {
           return kind.lacks_verdict() && kind.runs > 0;
         });
}

/// Returns a text such as "exactly-once" or "at-least-once in pricing and exactly-once in ledger".
std::string promises_of(std::span<const Program> applications) {
  std::vector<std::string> promises;
  for (const Program& application : applications) {
    const std::string where = applications.size() > 1 ? " in " + application.name : "";
    if (!application.writes.empty())
      promises.push_back(std::string(name_of(application.guarantee)) + where);
    const SystemKeys& keys = application.system;
    const std::int64_t checks =
        std::ssize(keys.checks) + std::ranges::count(keys.clients, true, &ClientCommand::by_status);
    if (checks > 0) promises.push_back(counted(checks, "check"));
  }
  return promises.empty() ? "the assertions" : listed(promises);
}

}  // namespace

std::string words_for_failure(const AppRunResult& run, const AppFinding& finding,
                              std::span<const Program> applications) {
  if (run.severity == RunResult::Outcome::internal) return "no verdict";
  if (run.severity == RunResult::Outcome::vacuous) return "tested nothing";
  if (finding.rule == program_rules::stalled) return "stalled";
  if (finding.rule == program_rules::check_failed) return "a check failed";

  // A finding about the brokers has no application.
  const auto failed = std::ranges::find(applications, finding.application, &Program::name);
  const WarningInfo* warning = warning_of_rule(finding.rule);
  if (failed == applications.end() || finding.rule == program_rules::assertion_failed)
    return "failed";
  const bool breaks_guarantee =
      warning == nullptr || (warning->warning == Warning::aborted_input &&
                             failed->guarantee != checkers::Guarantee::at_least_once);
  return breaks_guarantee ? std::string(name_of(failed->guarantee)) + " is broken" : "failed";
}

SearchVerdict verdict_on(const AppSearch& search, const AppFinding& finding,
                         std::span<const Program> applications, bool is_shard) {
  if (search.worst) {
    ENSURE(search.worst->result.has_failed());
    return {exit_code_of(search.worst->result),
            words_for_failure(search.worst->result, finding, applications)};
  }

  ENSURE(sum_of(search, &KindResult::failures) == 0);
  if (search.is_interrupted())
    return {ExitCode::interrupted, search.is_cut_short ? "incomplete" : "interrupted"};
  if (is_inconclusive(search)) return {ExitCode::no_verdict, "inconclusive"};
  if (search.is_cut_short || !untried_kinds(search).empty())
    return {ExitCode::no_verdict, "incomplete"};
  if (sum_of(search, &KindResult::runs) == 0 && !is_shard)
    return {ExitCode::vacuous, "tested nothing"};

  ENSURE(search.required_left == 0);
  return {ExitCode::ok,
          promises_of(applications) + " held" + exception_for(search.accepted.size())};
}

std::string exception_for(std::size_t accepted) {
  if (accepted == 0) return "";
  return accepted_exception + counted(static_cast<std::int64_t>(accepted), "accepted failure");
}

std::string accepted_text(const std::string& name, const std::string& reason,
                          const std::string& place, std::uint64_t runs, bool is_search_complete) {
  std::string state = "was not seen, but this search was not complete";
  if (is_search_complete) state = "no longer occurs in this search";
  if (runs > 0) state = "occurred in " + counted(static_cast<std::int64_t>(runs), "run");
  return name + " " + state + " (" + place + ": " + reason + ")";
}

ExitCode exit_code_of(const AppRunResult& run) {
  using enum RunResult::Outcome;
  if (run.severity == valid) return ExitCode::ok;
  if (run.severity == internal) return ExitCode::internal;
  return run.severity == liveness ? ExitCode::liveness_violated : ExitCode::safety_violated;
}

std::string_view name_of(StopReason reason) {
  constexpr std::string_view names[] = {"plan", "failure", "budget", "interrupt", "bad-copy"};
  return names[static_cast<std::size_t>(reason)];
}

std::uint64_t sum_of(const AppSearch& search, std::uint64_t KindResult::* count) {
  std::uint64_t sum = 0;
  for (const KindResult& kind : search.kinds) sum += kind.*count;
  return sum;
}

std::uint64_t storms_in(const AppSearch& search) {
  const auto row =
      std::ranges::find(search.kinds, info_of(FaultCategory::storm).name, &KindResult::name);
  return row != search.kinds.end() ? row->runs : 0;
}

std::vector<std::string> untried_kinds(const AppSearch& search) {
  std::vector<std::string> names;
  for (const KindResult& kind : search.kinds) {
    if (kind.lacks_verdict() && kind.runs == 0) names.push_back(kind.name);
  }
  return names;
}

/// Returns the warning that `rule` reports, or nullptr if there is none.
const WarningInfo* warning_of_rule(std::string_view rule) {
  const std::span<const WarningInfo> infos = warning_infos();
  const auto found = std::ranges::find(infos, rule, &WarningInfo::rule);
  return found == infos.end() ? nullptr : &*found;
}

}  // namespace faultline::harness
