#include "app/explain/run_result.h"

#include <nlohmann/json.hpp>
#include "reports/explanation_text.h"

namespace faultline::reports {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(CauseGroup, records, symptom, cause, mistake, fix)
}  // namespace faultline::reports

namespace faultline::sim::process {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StartCounts, copied, cold)
}  // namespace faultline::sim::process

namespace faultline::harness {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Behaviour, name, probe, server, application, at, previous,
                                   is_recovery)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ProvokedRow, name, application, server, probes, blocks,
                                   is_one_way, delay, server_kind, errors)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(FailureId, rule, service, check, assertion, mistake, threads,
                                   history, output, faults, group)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(AppFinding, rule, impact, cause, mistake, application, fix,
                                   error_line, check, groups, ids)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RecordCounts, expected, lost, duplicated, wrong, reordered,
                                   dead_letters, failed_requests, exhausted)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(AppRunResult, outcome, severity, findings, counts, warnings,
                                   doubts, needs_option, has_settled, has_stalled_until_healing,
                                   is_partial, excuses, has_changed_value, behaviours,
                                   premature_commits, longest_hold, first_exit, last_restores,
                                   assertions, injected, starts, hash, was_preempted, diverges,
                                   difference, diverges_from_copy, took_shortcut, was_batched,
                                   was_coalesced, warnings_before_rest, alone_because,
                                   failing_batch, hit_rows, provoked, has_kept_bad_input, checks,
                                   has_unconfirmed_failure, accepted, witnesses, dropped_faults,
                                   dropped_checks, lets_search_go_on)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(WorkerMessage, status, number, results, is_final)

std::string AppFinding::text() const {
  if (groups.size() < 2) return cause.empty() ? impact : impact + ": " + cause;
  std::string all = impact;
  for (const reports::CauseGroup& group : groups) all += ". " + reports::group_text(group);
  return all;
}

std::vector<FailureId> AppRunResult::failure_ids() const {
  std::vector<FailureId> all;
  for (const AppFinding& one : findings) all.insert(all.end(), one.ids.begin(), one.ids.end());
  return all;
}

// A program's own lines may be quoted in the sentences, and need not be UTF-8.
std::string encode(const WorkerMessage& message) {
  return nlohmann::json(message).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

WorkerMessage decode_worker_message(const std::string& text) {
  return nlohmann::json::parse(text).get<WorkerMessage>();
}

}  // namespace faultline::harness
