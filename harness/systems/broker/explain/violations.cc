// The part of KafkaExplainer that converts a finding to a Violation, and selects the events that
// may explain it.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>

#include "broker/coordinator/trace_points.h"
#include "broker/log/summary/segment_summary.h"
#include "broker/log/trace_points.h"
#include "broker/replica/partition_directories.h"
#include "harness/faults/words.h"
#include "harness/systems/broker/deployment.h"
#include "harness/systems/broker/explain/explainer.h"
#include "harness/systems/broker/explain/loss_steps.h"
#include "harness/systems/broker/explain/transaction_events.h"
#include "harness/systems/kafka/workloads/group_ledger.h"
#include "reports/explanation_text.h"
#include "reports/finding.h"
#include "reports/html/group_timeline.h"
#include "reports/record_life.h"
#include "reports/rule_loss.h"
#include "reports/scene.h"

namespace faultline::harness {
namespace {

using checkers::LogOperation;
using checkers::OperationKind;

// Describes the part of a member's operation that concerns the finding's partition.
std::string share_text(const checkers::LogHistory& history, const LogOperation& operation,
                       const std::string& partition) {
  const bool assigns = operation.kind == OperationKind::rebalance;
  for (const checkers::LogRecord& record : history.records_of(operation)) {
    if (history.partition_name(record.partition) != partition) continue;
    if (assigns) return partition;
    return (record.offset == checkers::no_offset ? "no offset"
                                                 : fmt::format("offset {}", record.offset)) +
           " for " + partition;
  }
  return (assigns ? "" : "offsets for ") + harness::counted(operation.record_count, "partition");
}

std::string highest_offset_text(const checkers::LogHistory& history, const LogOperation& operation,
                                const std::string& partition) {
  std::int64_t highest = checkers::no_offset;
  for (const checkers::LogRecord& record : history.records_of(operation)) {
    if (history.partition_name(record.partition) == partition)
      highest = std::max(highest, record.offset);
  }
  return highest < 0 ? "" : fmt::format(", up to offset {} of {}", highest, partition);
}

std::string action_of(const checkers::LogHistory& history, const LogOperation& operation,
                      const std::string& partition) {
  const auto by_outcome = [&](const char* ok, const char* failed, const char* unknown) {
    if (operation.told() == checkers::Outcome::ok) return ok;
    return operation.outcome == checkers::Outcome::fail ? failed : unknown;
  };
  const char* outcome = by_outcome("", ", in vain", ", and did not learn the outcome");
  const std::string share = share_text(history, operation, partition);
  const std::int32_t number = history.details_of(operation).generation;
  const std::string generation = number < 0 ? "" : fmt::format(" in generation {}", number);

  switch (operation.kind) {
    case OperationKind::send:
      return "sent " + harness::counted(operation.record_count, "record") +
             highest_offset_text(history, operation, partition) + outcome;
    case OperationKind::poll:
      if (operation.record_count == 0 && operation.end_offset != checkers::no_offset)
        return fmt::format("found the end of {} at offset {}",
                           history.partition_name(operation.end_partition), operation.end_offset);
      return "read " + harness::counted(operation.record_count, "record") +
             highest_offset_text(history, operation, partition);
    case OperationKind::rebalance: return "was given " + share + generation;
    case OperationKind::commit: return "committed " + share + generation + outcome;
    case OperationKind::offset_fetch: return "fetched its group's committed offsets: " + share;
    case OperationKind::txn:
      return fmt::format("{} the transaction that it had begun at {}",
                         by_outcome("committed", "aborted", "left in doubt"),
                         reports::instant_text(operation.invoked - Time{}));
    default: return "called " + std::string(to_string(operation.kind));
  }
}

/// Finds the same process's last successful operation of `kind` before `index`, and adds it to
/// `told`.
void add_last_before(const checkers::LogHistory& history, std::uint32_t index, OperationKind kind,
                     std::set<std::uint32_t>& told) {
  const std::int32_t process = history.operations[index].process;
  while (index-- > 0) {
    const LogOperation& earlier = history.operations[index];
    if (earlier.process != process || earlier.kind != kind ||
        earlier.outcome != checkers::Outcome::ok)
      continue;
    told.insert(index);
    return;
  }
}

// The operations themselves are the evidence for these rules.
bool is_about_operations(std::string_view rule) {
  using namespace checkers::anomaly;
  return rule == not_linearizable || rule == stale_end || rule == property_violated;
}

// Returns the witness's operations as events. For a finding about a group, it adds the last
// assignment and the last committed offsets that each of the witness's clients received.
std::vector<RunEvent> witness_events(const checkers::Finding& finding,
                                     const checkers::LogHistory& history) {
  std::set<std::uint32_t> told(finding.witness.begin(), finding.witness.end());
  for (const std::uint32_t index : finding.witness) {
    const LogOperation& operation = history.operations[index];
    if (std::ranges::count(finding.also_about,
                           about::group(history.groups[history.details_of(operation).group])) == 0)
      continue;
    if (operation.kind == OperationKind::commit)
      add_last_before(history, index, OperationKind::rebalance, told);
    if (has_values(operation.kind))
      add_last_before(history, index, OperationKind::offset_fetch, told);
  }

  std::vector<RunEvent> events;
  for (const std::uint32_t index : told) {
    const LogOperation& operation = history.operations[index];
    if (operation.final_read || operation.completion_index == checkers::no_event) continue;
    events.push_back(
        {.kind = "operation." + std::string(to_string(operation.kind)),
         .node = history.names.process(operation.process),
         .text =
             fmt::format("{} (op {})", action_of(history, operation, finding.subject.name), index),
         .weight = is_about_operations(finding.anomaly) ? Weight::alarming : Weight::notable,
         .at = operation.completed});
  }
  return events;
}

// Adds the earlier holds of the record that a finding of a share group is about, and their members.
void add_holds(Violation& violation, const checkers::Finding& finding,
               const checkers::LogHistory& history) {
  const std::optional<reports::RecordLife> life = reports::record_life(finding, history);
  if (!life) return;
  for (const reports::LifeStep& step : life->steps) {
    if (step.ending.empty() || step.is_offending) continue;
    violation.subjects.push_back(client_subject(step.who));
    violation.witness.push_back(
        {.kind = "operation.hold",
         .node = step.who,
         .text = fmt::format("{} for offset {}; {}", step.what, *finding.record, step.ending),
         .weight = Weight::alarming,
         .at = Time(step.from)});
  }
}

// Adds the step in which retention let the record expire that a group has lost.
void add_expiry(Violation& violation, const checkers::Finding& finding,
                std::span<const RunEvent> events) {
  if (finding.anomaly != checkers::anomaly::lost_by_group || !violation.subject.offset) return;
  const auto expiry = std::ranges::find_if(events, [&](const RunEvent& event) {
    return event.kind == RetentionDecided::point.name && event.is_about(finding.subject) &&
           !event.offsets.empty() && event.offsets.front() > *violation.subject.offset;
  });
  if (expiry != events.end()) violation.witness.emplace_back(*expiry).weight = Weight::alarming;
}

// An id expires between two transactions, and so outside the span of the one that fails. Adds the
// expiries since the last commit of each client that has such a transaction in the witness.
void add_id_expiries(Violation& violation, const checkers::Finding& finding,
                     const checkers::LogHistory& history, std::span<const RunEvent> events) {
  std::set<const RunEvent*> expiries;
  for (const std::uint32_t index : finding.witness) {
    const LogOperation& failed = history.operations[index];
    if (failed.kind != OperationKind::txn || failed.outcome == checkers::Outcome::ok) continue;
    std::set<std::uint32_t> commit;
    add_last_before(history, index, OperationKind::txn, commit);
    const Time since = commit.empty() ? Time{} : history.operations[*commit.begin()].completed;
    const Subject id = about::transaction(history.names.process(failed.process));
    for (const RunEvent& event : events) {
      if (event.kind == coordinator::trace_transactional_id_expired.name && event.is_about(id) &&
          since <= event.at && event.at <= reports::end_of(failed))
        expiries.insert(&event);
    }
  }
  for (const RunEvent* expiry : expiries)
    violation.witness.emplace_back(*expiry).weight = Weight::alarming;
}

// Returns whether `client` has got an assignment after `from` and before `until`.
bool was_assigned(const checkers::LogHistory& history, const Subject& client, Time from,
                  Time until) {
  return std::ranges::any_of(history.operations, [&](const LogOperation& operation) {
    return operation.kind == OperationKind::rebalance && operation.record_count > 0 &&
           from < operation.completed && operation.completed < until &&
           history.names.process(operation.process) == client.name;
  });
}

// Returns the clients that the finding names, or else the members that did its operations.
std::vector<Subject> members_of(const checkers::Finding& finding, const Subject& group,
                                const checkers::LogHistory& history) {
  std::vector<Subject> members;
  for (const checkers::Part& part : finding.sentence.parts()) {
    if (const auto* named = std::get_if<checkers::part::Process>(&part))
      members.push_back(client_subject(history.names.process(named->process)));
  }
  if (!members.empty()) return members;
  for (const std::uint32_t index : finding.witness) {
    const LogOperation& operation = history.operations[index];
    if (history.groups[history.details_of(operation).group] == group.name)
      members.push_back(client_subject(history.names.process(operation.process)));
  }
  return members;
}

// Makes the chain follow the members that the finding names. The history knows a member by its
// client, and the coordinator by its member id. An expulsion has both names.
void follow_members(Violation& violation, const checkers::Finding& finding, const Subject& group,
                    const checkers::LogHistory& history, std::span<const RunEvent> events) {
  violation.subjects.append_range(members_of(finding, group, history));

  std::map<Subject, const RunEvent*> last_expulsions;
  for (const RunEvent& event : events) {
    if (event.kind != coordinator::trace_member_expelled.name || !event.is_about(group)) continue;
    for (const Subject& subject : violation.subjects) {
      if (is_client(subject) && event.is_about(subject) && event.at <= violation.at)
        last_expulsions[subject] = &event;
    }
    const bool is_of_root = violation.root && is_about_other_client(event, violation.subjects) &&
                            violation.root->is_about(client_subject({})) &&
                            !is_about_other_client(event, violation.root->subjects);
    if (is_of_root) violation.root.reset();
  }
  for (const auto& [member, expulsion] : last_expulsions) {
    if (!was_assigned(history, member, expulsion->at, violation.at))
      violation.witness.emplace_back(*expulsion).weight = Weight::alarming;
  }
}

// Adds the time spans of the witness's operations to `violation`. Returns whether any of them is a
// transaction.
bool add_spans(Violation& violation, const checkers::Finding& finding,
               const checkers::LogHistory& history) {
  bool has_transaction = false;
  for (const std::uint32_t index : finding.witness) {
    const LogOperation& operation = history.operations[index];
    // A read changes nothing, however late it happens.
    if (operation.kind == OperationKind::poll) continue;
    const std::string client = history.names.process(operation.process);
    violation.spans.push_back(
        {client_subject(client), operation.invoked, reports::end_of(operation)});
    if (operation.kind != OperationKind::txn) continue;
    violation.spans.push_back(
        {about::transaction(client), operation.invoked, reports::end_of(operation)});
    has_transaction = true;
  }
  return has_transaction;
}

// Returns the first subject that has the same kind as `any`.
std::optional<Subject> first_like(const std::vector<Subject>& subjects, const Subject& any) {
  const auto found = std::ranges::find(subjects, any.kind, &Subject::kind);
  return found == subjects.end() ? std::nullopt : std::optional(*found);
}

bool is_about_removal(std::string_view rule) {
  using namespace checkers::anomaly;
  return std::ranges::count(
             std::array{deleted_early, key_lost, tombstone_lost, compacted_early, key_resurrected},
             rule) > 0;
}

// If a finding of these rules has no partition, the events of partitions do not explain it.
bool names_its_partition(const checkers::Rule& rule) {
  return rule.checker == "coordinators" || rule.anomaly == checkers::anomaly::claim_not_durable ||
         rule.anomaly == checkers::anomaly::unsafe_write_order;
}

bool is_plain_loss(std::string_view rule) {
  using namespace checkers::anomaly;
  return rule == lost_write || rule == lost_acks_1 || rule == lost_acks_0;
}

bool is_of_quorum(const checkers::Finding& finding) {
  const std::string_view checker = checkers::rule_of(finding.anomaly).checker;
  return finding.subject.empty() && (checker == "quorum" || checker == "metadata");
}

// An offset is a position only in the log that its finding is about.
reports::ReportSubject subject_of_finding(const checkers::Finding& finding,
                                          const checkers::LogHistory& history, Subject of) {
  reports::ReportSubject subject{.of = std::move(of), .group = reports::group_of(finding)};
  const std::int64_t offset = reports::record_of(finding, history);
  if (offset != checkers::no_offset && (!finding.subject.empty() || is_of_quorum(finding)))
    subject.offset = offset;
  // The first entry is the empty group name.
  if (finding.variant == group_behind && history.groups.size() == 2)
    subject.group = history.groups.back();
  return subject;
}

// The chain of a loss follows the subject's partition, but ends in the total of the run. So the
// step before that says what it leaves out. What happens after the last loss is no cause.
void add_losses(Violation& violation, const checkers::Finding& finding, const RunResult& result,
                std::span<const RunEvent> events) {
  const checkers::Acks acks = reports::acks_of_loss(finding.anomaly);
  if (violation.root && checkers::is_loss(violation.root->kind) &&
      reports::acks_of_loss(violation.root->kind) != acks)
    violation.root.reset();

  ShownLosses shown = loss_steps(result, events, acks, violation.subject);
  violation.losses = std::move(shown.steps);
  violation.complete_at = gone_at(result, events, violation.subject);
  if (violation.complete_at) {
    if (const RunEvent* election =
            election_without(events, violation.subject, *violation.complete_at))
      violation.losses.push_back({.event = *election, .has_subject = true});
  }
  for (const LossStep& step : violation.losses) {
    violation.at = std::max(violation.at, step.event.at);
    if (violation.complete_at)
      violation.complete_at = std::max(*violation.complete_at, step.event.at);
  }
  if (shown.left_out.empty()) return;
  violation.losses.push_back({{.kind = "records.left_out",
                               .text = "this chain leaves out " + shown.left_out,
                               .weight = Weight::alarming,
                               .at = violation.at}});
}

// A file matters if its log does. A file outside the folders of partitions is the quorum's.
void add_files(Violation& violation, std::span<const RunEvent> events) {
  std::set<Subject> files;
  for (const RunEvent& event : events) {
    if (event.role != RunEvent::Role::lost_file) continue;
    const std::string& path = event.subjects.front().name;
    // A segment's summary or draft holds nothing that is not also elsewhere.
    if (is_summary_path(path)) continue;
    const std::string folder = path.substr(0, path.find('/'));
    const Subject owner =
        parse_partition_directory(folder) ? about::partition(folder) : about::quorum();
    const bool matters = std::ranges::any_of(violation.interests, [&](const Interest& interest) {
      return interest.least <= event.weight && owner.overlaps(interest.subject);
    });
    if (matters) files.insert(event.subjects.front());
  }
  for (const Subject& file : files) violation.interests.push_back({file});
}

}  // namespace

Violation KafkaExplainer::violation_of(const checkers::Finding& finding,
                                       const RunResult& result) const {
  using namespace checkers::anomaly;
  std::vector<Time> times;
  // The sentence of a write stall already has its start and end times.
  if (finding.anomaly != write_stall) {
    for (const std::uint32_t index : finding.witness)
      times.push_back(reports::end_of(result.history.operations[index]));
  }

  const Time end(result.simulated - result.set_up_time);
  Violation violation = plain_violation(finding, result.history.names, std::move(times), end);
  // A missing record is detected only at the end of the run.
  if (finding.anomaly == unseen) violation.at = end;
  if (finding.anomaly == write_stall)
    violation.text =
        finding.subject.name + " took no write for " + in_seconds(violation.at - violation.from);

  // The other loss rules keep their own sentences, which explain why the record had to be retained.
  if (const std::string total = reports::rule_loss_text(finding.anomaly, result.log.impact);
      is_plain_loss(finding.anomaly) && !total.empty())
    violation.text = total;
  violation.subject = subject_of_finding(finding, result.history, violation.subject.of);
  return violation;
}

/// Chooses the subjects whose events may appear in the explanation of `finding`.
void KafkaExplainer::focus_chain(Violation& violation, const checkers::Finding& finding,
                                 const RunResult& result, std::span<const RunEvent> events) const {
  const checkers::Rule& rule = checkers::rule_of(finding.anomaly);
  if (is_plain_loss(finding.anomaly) || finding.anomaly == checkers::anomaly::unseen)
    add_losses(violation, finding, result, events);
  if (finding.anomaly == checkers::anomaly::transaction_overdue) {
    const std::string open = partition_of_open_transaction(events, violation.at);
    if (!open.empty()) violation.subject = {about::partition(open)};
  }

  const std::optional<Subject> partition = first_like(violation.subjects, about::partition());
  const std::optional<Subject> group = first_like(finding.also_about, about::group());
  const std::optional<Subject> transaction = first_like(finding.also_about, about::transaction());
  const auto in_transaction = [&](const RunEvent& event) {
    return event.kind == transactional_append && event.is_about(*partition);
  };

  const bool is_safety_rule = rule.severity == checkers::Severity::safety;
  const bool of_quorum = is_of_quorum(finding);
  const bool concerns_all_groups = finding.anomaly == checkers::anomaly::coordinator_differs;
  const bool concerns_coordinator = group || transaction || concerns_all_groups ||

                                    finding.anomaly == checkers::anomaly::transaction_overdue ||
                                    (partition && std::ranges::any_of(events, in_transaction));

  const bool has_transaction = add_spans(violation, finding, result.history);
  if (concerns_coordinator || is_about_removal(finding.anomaly) ||
      is_about_operations(finding.anomaly))
    violation.witness = witness_events(finding, result.history);
  add_holds(violation, finding, result.history);
  add_expiry(violation, finding, events);
  add_id_expiries(violation, finding, result.history, events);
  if (group) follow_members(violation, finding, *group, result.history, events);

  const auto want = [&](bool wanted, const Subject& subject, Weight least = Weight::routine) {
    if (wanted) violation.interests.push_back({subject, least});
  };
  want(partition || (!of_quorum && !concerns_coordinator && !names_its_partition(rule)),
       partition.value_or(about::partition()));
  want(!of_quorum, about::registration());
  want(!partition && !concerns_coordinator, about::quorum());
  want(!is_safety_rule, about::quorum(), Weight::alarming);
  want(concerns_coordinator || !is_safety_rule, about::coordinator_log(), Weight::alarming);
  want(concerns_coordinator || !is_safety_rule, about::coordinator());
  want(!has_transaction && (concerns_coordinator || !is_safety_rule),
       transaction.value_or(about::transaction()));
  want(group || concerns_all_groups || (!concerns_coordinator && !is_safety_rule),
       group.value_or(about::group()));
  add_files(violation, events);
}

}  // namespace faultline::harness
