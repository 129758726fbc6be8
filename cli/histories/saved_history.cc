#include "cli/histories/saved_history.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/names/counted.h"
#include "base/names/printable.h"
#include "base/sort.h"
#include "checkers/finding_list.h"
#include "cli/histories/check_fit.h"
#include "cli/testing/consent.h"
#include "harness/run/property_commands.h"
#include "harness/system.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

using checkers::Verdict;

void withhold_verdict(Verdict& verdict, const std::string& reason) {
  if (verdict.outcome != Verdict::Outcome::valid) return;
  verdict.outcome = Verdict::Outcome::unknown;
  verdict.reason = reason;
}

void check_saved_properties(const checkers::HistoryFile& file, bool is_allowed,
                            CheckOutcome& outcome) {
  if (!is_allowed) {
    for (const checkers::PropertyCommand& property : file.guarantees.commands) {
      const std::string command =
          harness::property_program(property.words, property.directory).description;
      outcome.not_checked.push_back(fmt::format(
          "the property {}. If you trust its command, add {}:\n{}",
          harness::property_label(property), consent_option, indented_and_printable(command)));
    }
    if (!file.guarantees.commands.empty())
      withhold_verdict(outcome.verdict,
                       "all else holds, but the command of a property was not run");
    return;
  }

  const std::size_t operations =
      file.guarantees.log ? file.log.operations.size() : checkers::no_event;
  checkers::FindingList found(file.guarantees.tolerated,
                              checkers::LogPromises().findings_per_anomaly);
  harness::PropertyResults ran = harness::run_property_commands(file.history(), operations);
  for (checkers::Finding& finding : ran.findings) {
    if (finding.anomaly == checkers::anomaly::property_not_checked) {
      withhold_verdict(outcome.verdict, to_text(finding.sentence));
      outcome.not_checked.push_back(printable(to_text(finding.sentence)));
    } else {
      found.add({std::move(finding)});
    }
  }

  if (ran.checks > 0)
    outcome.said.push_back({"properties", fmt::format("{} checked by a command", ran.checks)});
  if (found.has_failure()) outcome.verdict.outcome = Verdict::Outcome::invalid;
  std::move(found).into(outcome.verdict);
  stable_sort_by(outcome.verdict.findings,
                 [](const checkers::Finding& one) { return !one.failure; });
}

void describe_log(const checkers::HistoryFile& file, CheckOutcome& outcome) {
  const Verdict& verdict = outcome.verdict;
  if (!file.guarantees.log->real_time || !file.guarantees.waived.empty()) return;
  std::vector<std::string> gaps;
  for (const auto& [partition, reason] : verdict.linearizability.gaps) gaps.push_back(reason);
  const reports::Row row = reports::linearizability_row(verdict.linearizability.operations,
                                                        verdict.counts, gaps, verdict.impact);
  outcome.said.push_back(row);
}

// The operations on objects consist of requests, so only the requests are counted.
void describe_sessions(const coordination::History& history, CheckOutcome& outcome) {
  checkers::Vacuity& did = outcome.verdict.vacuity = {};
  std::set<std::string_view> znodes;
  std::uint64_t events = 0;
  for (const coordination::SessionHistory& session : history.sessions) {
    for (const coordination::Step& step : session.steps) {
      events += step.kind == coordination::Step::Kind::event ? 1 : 0;
      if (!step.is_response() || !step.operation) continue;
      ++(step.changes.empty() ? did.ok_polls : did.acknowledged);
      if (!step.path.empty()) znodes.insert(step.path);
    }
    for (const coordination::Step& step : session.unanswered) {
      if (step.operation) ++(step.changes.empty() ? did.polls : did.sends);
    }
  }

  did.indefinite = did.polls + did.sends;
  did.ok = did.ok_polls + did.acknowledged;
  did.operations = did.ok + did.indefinite;
  did.polls += did.ok_polls;
  did.sends += did.acknowledged;
  did.partitions = znodes.size();
  outcome.said.push_back(
      {"sessions", fmt::format("{}, with {} and {} under a lock", history.sessions.size(),
                               counted(events, "watch event"),
                               counted(history.guarded_writes.size(), "write"))});
  if (!history.has_true_clocks)
    outcome.not_checked.emplace_back("early expiry, because a server's clock was wrong");
}

}  // namespace

Result<> check_saved_history(checkers::HistoryFile file, const FileTask& task,
                             const linearizability::Options& search, CheckOutcome& outcome) {
  checkers::Guarantees& guarantees = file.guarantees;
  if (task.initial)
    return Error(Errc::invalid_argument, "--initial: this history states its own initial values");
  TRY(check_options_of_kinds(task, guarantees.log.has_value(), /*has_transactions=*/false));
  if (guarantees.log) {
    if (const Result<> added = add_guarantees(task.promises.texts, file.log, guarantees); !added)
      return Error(added.error().code, "--guarantee " + added.error().detail);
    // The header may be of a longer history than these events.
    if (!guarantees.log->final_polls_are_whole &&
        std::ranges::none_of(file.log.operations, [](const auto& one) { return one.final_read; }))
      guarantees.log->require_final_reads = true;
  }
  for (const std::string& name : task.tolerated) {
    if (!can_find(file.history(), checkers::rule_of(name)))
      return Error(Errc::invalid_argument,
                   fmt::format("--tolerate {}: no checker of this history has that rule", name));
  }
  guarantees.tolerated.insert(guarantees.tolerated.end(), task.tolerated.begin(),
                              task.tolerated.end());

  outcome.verdict = TRY(check_history(file.history(), search));
  outcome.guessed = "the guarantees of its run";
  std::vector<std::string> parts;
  if (guarantees.log) {
    parts.emplace_back("log");
    describe_log(file, outcome);
    add_unasked(file.log, *guarantees.log, outcome);
  }
  if (!file.log.shares.groups.empty()) {
    parts.emplace_back("share groups");
    const checkers::ShareTotals& did = outcome.verdict.shares;
    outcome.said.push_back(
        {"share groups",
         fmt::format("{} records: {} accepted, {} rejected, {} in doubt, {} out of attempts",
                     did.records, did.accepted, did.rejected, did.in_doubt, did.exhausted)});
  }
  if (file.sessions) {
    parts.emplace_back("sessions");
    describe_sessions(*file.sessions, outcome);
  }
  for (const checkers::ObjectHistory& object : file.objects) {
    parts.push_back(object.model.empty() ? "no model" : object.model);
    if (object.model.empty())
      withhold_verdict(outcome.verdict,
                       outcome.not_checked.emplace_back(
                           "only the test program has the checker of some operations"));
  }

  outcome.checker = fmt::format("{}", fmt::join(parts, ", "));
  outcome.not_checked.emplace_back(
      "what only the run can see: the servers' inner state, and progress");
  check_saved_properties(file, task.allows_commands, outcome);
  if (guarantees.log) outcome.history = std::move(file.log);
  outcome.details = reports::printable_findings_text(outcome.verdict,
                                                     outcome.history ? &*outcome.history : nullptr);
  return {};
}

}  // namespace faultline::cli
