#include "checkers/clients/run_history.h"

#include <algorithm>
#include <iterator>

#include "base/sort.h"
#include "checkers/clients/printed_log.h"
#include "checkers/coordination/check.h"
#include "checkers/coordination/rules.h"
#include "checkers/finding_list.h"
#include "checkers/formats/check_text.h"
#include "checkers/formats/workload.h"
#include "checkers/log/check_log.h"
#include "checkers/messaging/check.h"
#include "checkers/rule_needs.h"
#include "checkers/shares/check_shares.h"

namespace faultline::checkers {
namespace {

void add_doubt(Verdict& verdict, const std::string& reason, bool is_too_little = false) {
  if (reason.empty()) return;
  verdict.has_tested_too_little =
      is_too_little && (verdict.reason.empty() || verdict.has_tested_too_little);
  verdict.reason += (verdict.reason.empty() ? "" : "; ") + reason;
}

void add_part(Verdict& whole, Verdict part) {
  for (const AnomalyCount& count : part.counts) {
    const auto same = std::ranges::find_if(whole.counts, [&](const AnomalyCount& known) {
      return known.anomaly == count.anomaly && known.failure == count.failure;
    });
    if (same == whole.counts.end()) {
      whole.counts.push_back(count);
    } else {
      same->count += count.count;
    }
  }
  std::ranges::move(part.findings, std::back_inserter(whole.findings));
  if (part.outcome == Verdict::Outcome::unknown)
    add_doubt(whole, part.reason, part.has_tested_too_little);

  whole.impact += part.impact;
  for (const auto sum :
       {&Vacuity::operations, &Vacuity::sends, &Vacuity::polls, &Vacuity::ok, &Vacuity::failed,
        &Vacuity::indefinite, &Vacuity::acknowledged, &Vacuity::ok_polls, &Vacuity::partitions})
    whole.vacuity.*sum += part.vacuity.*sum;
}

Result<Verdict> check_object(const ObjectHistory& object, const Guarantees& guarantees,
                             const linearizability::Options& search, bool is_only_evidence) {
  // Each event keeps its line, so that an error names its place in the file.
  std::string text;
  std::uint64_t line = 1;
  for (const EventLine& event : object.events) {
    for (; line < event.number; ++line) text += '\n';
    text.append(event.json).append("\n");
    ++line;
  }

  Verdict verdict = object.model == printed_log_checker
                        ? TRY(check_printed_log(text, object, guarantees))
                        : TRY(formats::check_text(object.model, text, guarantees.tolerated,
                                                  {object.initial, search, is_only_evidence}));
  for (Finding& finding : verdict.findings) {
    std::erase_if(finding.witness, [&](auto index) { return index >= object.operations.size(); });
    for (std::uint32_t& operation : finding.witness) operation = object.operations[operation];
  }
  return verdict;
}

Verdict check_sessions_and_bounds(const RunHistory& history) {
  FindingList found(history.guarantees.tolerated, LogPromises().findings_per_anomaly);
  if (history.sessions != nullptr) {
    register_rules(coordination::rules);
    found.add(coordination::check(*history.sessions));
  }
  for (const MeasureBound& bound : history.guarantees.bounds) {
    if (auto finding = check_samples(bound, client_samples(bound, history.log)))
      found.add({*std::move(finding)});
  }

  Verdict verdict;
  std::move(found).into(verdict);
  return verdict;
}

}  // namespace

bool can_find(std::string_view model, const Rule& rule) {
  if (model == printed_log_checker) {
    const RuleNeed need = need_of(rule);
    return need == RuleNeed::log || rule.anomaly == anomaly::replicas_differ ||
           std::ranges::contains(cycles_normal_with_writes(), rule.anomaly);
  }

  const Result<formats::Workload> workload = formats::workload_of_model(model);
  if (!workload) return false;
  // A set whose history has `contains` or `remove` is checked for linearizability.
  if (rule.anomaly == anomaly::not_linearizable)
    return workload->kind == formats::WorkloadKind::model || *workload == formats::jepsen_set;
  return workload->kind == formats::WorkloadKind::messaging &&
         std::ranges::contains(messaging::anomalies_of(workload->checker), rule.anomaly);
}

bool can_find(const RunHistory& history, const Rule& rule) {
  const Guarantees& guarantees = history.guarantees;
  const auto of_object = [&](const ObjectHistory& object) { return can_find(object.model, rule); };
  if (std::ranges::any_of(history.objects, of_object)) return true;
  if (history.sessions != nullptr &&
      (rule.anomaly == anomaly::not_linearizable ||
       std::ranges::contains(coordination::rules, rule.anomaly, &Rule::anomaly)))
    return true;

  const RuleNeed need = need_of(rule);
  if (need == RuleNeed::property) return !guarantees.bounds.empty() || !guarantees.commands.empty();
  if (!guarantees.log) return false;
  if (need == RuleNeed::share_group) return !history.log.shares.groups.empty();
  if (need == RuleNeed::isolation)
    return guarantees.log->dependencies != Dependencies::none &&
           std::ranges::contains(cycles_normal_with_writes(), rule.anomaly);
  return is_of_log_history(need);
}

Result<Verdict> check_history(const RunHistory& history, linearizability::Options search) {
  const Guarantees& guarantees = history.guarantees;
  const bool is_promised = guarantees.waived.empty();
  Verdict verdict;
  if (guarantees.log) {
    LogPromises promises = *guarantees.log;
    promises.tolerated = guarantees.tolerated;
    verdict = is_promised ? check_run_log(history.log, promises)
                          : check_run_log(history.log, promises, {});
    if (is_promised) {
      Verdict of_shares = check_shares(history.log, promises);
      verdict.shares = of_shares.shares;
      add_part(verdict, std::move(of_shares));
    }
  }

  search.names.processes = history.log.names.processes;
  // Clients print each record for the checker of logs too, so its losses are not added.
  Impact of_printed_log;
  const bool has_one_part =
      history.objects.size() == 1 && !guarantees.log && history.sessions == nullptr;
  for (const ObjectHistory& object : history.objects) {
    if (!is_promised || object.model.empty()) continue;
    Verdict part = TRY(check_object(object, guarantees, search, has_one_part));
    if (object.model == printed_log_checker) of_printed_log = std::exchange(part.impact, {});
    add_part(verdict, std::move(part));
  }
  if (verdict.impact == Impact() || of_printed_log.lost() > verdict.impact.lost())
    verdict.impact = of_printed_log;
  // A bound is the user's own demand, so it holds whatever the system has promised.
  add_part(verdict, check_sessions_and_bounds(
                        {guarantees, history.log, {}, is_promised ? history.sessions : nullptr}));
  if (history.sessions != nullptr && !history.sessions->has_requests &&
      !history.sessions->has_transactions)
    add_doubt(verdict, "the sessions have neither requests nor transactions to be checked against");
  add_doubt(verdict, guarantees.waived);
  add_doubt(verdict, guarantees.incomplete);

  const auto order = [](const auto& one) { return std::pair(!one.failure, rank_of(one.anomaly)); };
  stable_sort_by(verdict.findings, order);
  stable_sort_by(verdict.counts, order);
  verdict.outcome = verdict.reason.empty() ? Verdict::Outcome::valid : Verdict::Outcome::unknown;
  if (std::ranges::any_of(verdict.counts, &AnomalyCount::failure))
    verdict.outcome = Verdict::Outcome::invalid;
  return verdict;
}

}  // namespace faultline::checkers
