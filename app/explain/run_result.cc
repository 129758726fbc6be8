#include "app/explain/run_result.h"

#include "reports/explanation_text.h"
#include "reports/json_fields.h"

namespace faultline::sim::process {
static void list_fields(const JsonFields& field, StartCounts& it) {
  field("copied", it.copied)("cold", it.cold);
}

}  // namespace faultline::sim::process

namespace faultline::harness {

static void list_fields(const JsonFields& field, Behaviour& it) {
  field("name", it.name)("probe", it.probe)("server", it.server)("application", it.application);
  field("at", it.at)("previous", it.previous)("is_recovery", it.is_recovery);
}

static void list_fields(const JsonFields& field, ProvokedRow& it) {
  field("name", it.name)("application", it.application)("server", it.server)("probes", it.probes);
  field("blocks", it.blocks)("is_one_way", it.is_one_way)("delay", it.delay);
  field("server_kind", it.server_kind)("errors", it.errors);
}

static void list_fields(const JsonFields& field, FailureId& it) {
  field("rule", it.rule)("service", it.service)("check", it.check)("assertion", it.assertion);
  field("mistake", it.mistake)("threads", it.threads)("history", it.history)("output", it.output);
  field("faults", it.faults)("group", it.group);
}

static void list_fields(const JsonFields& field, AppFinding& it) {
  // The history and the stacks of a group go into the report, which the worker does not write.
  for (reports::CauseGroup& one : it.groups)
    one = {one.records, one.symptom, one.cause, one.mistake, one.fix};
  field("rule", it.rule)("impact", it.impact)("cause", it.cause)("mistake", it.mistake);
  field("application", it.application)("fix", it.fix)("error_line", it.error_line);
  field("check", it.check)("groups", it.groups)("ids", it.ids);
}

static void list_fields(const JsonFields& field, RecordCounts& it) {
  field("expected", it.expected)("lost", it.lost)("duplicated", it.duplicated)("wrong", it.wrong);
  field("reordered", it.reordered)("dead_letters", it.dead_letters);
  field("failed_requests", it.failed_requests)("exhausted", it.exhausted);
}

static void list_fields(const JsonFields& field, AppRunResult& it) {
  field("outcome", it.outcome)("severity", it.severity)("findings", it.findings);
  field("counts", it.counts)("warnings", it.warnings)("doubts", it.doubts);
  field("needs_option", it.needs_option)("has_settled", it.has_settled);
  field("has_stalled_until_healing", it.has_stalled_until_healing)("is_partial", it.is_partial);
  field("excuses", it.excuses)("has_changed_value", it.has_changed_value);
  field("behaviours", it.behaviours)("premature_commits", it.premature_commits);
  field("longest_hold", it.longest_hold)("first_exit", it.first_exit);
  field("last_restores", it.last_restores)("assertions", it.assertions)("injected", it.injected);
  field("starts", it.starts)("hash", it.hash)("was_preempted", it.was_preempted);
  field("diverges", it.diverges)("difference", it.difference);
  field("diverges_from_copy", it.diverges_from_copy)("took_shortcut", it.took_shortcut);
  field("was_batched", it.was_batched)("was_coalesced", it.was_coalesced);
  field("warnings_before_rest", it.warnings_before_rest)("alone_because", it.alone_because);
  field("failing_batch", it.failing_batch)("hit_rows", it.hit_rows)("provoked", it.provoked);
  field("has_kept_bad_input", it.has_kept_bad_input)("checks", it.checks);
  field("has_unconfirmed_failure", it.has_unconfirmed_failure)("accepted", it.accepted);
  field("witnesses", it.witnesses)("dropped_faults", it.dropped_faults);
  field("dropped_checks", it.dropped_checks)("lets_search_go_on", it.lets_search_go_on);
}

static void list_fields(const JsonFields& field, WorkerMessage& it) {
  field("status", it.status)("number", it.number)("results", it.results)("is_final", it.is_final);
}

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
std::string encode(const WorkerMessage& message) { return to_json_line(message); }

WorkerMessage decode_worker_message(const std::string& text) {
  return from_json_line<WorkerMessage>(text);
}

}  // namespace faultline::harness
