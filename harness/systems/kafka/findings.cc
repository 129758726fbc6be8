#include "harness/systems/kafka/findings.h"

#include <algorithm>

#include "checkers/log/check_log.h"
#include "checkers/log/examined_log.h"
#include "checkers/log/log_model.h"
#include "checkers/log/measure_service.h"
#include "checkers/shares/check_shares.h"
#include "harness/faults/words.h"
#include "harness/scenario/text_values.h"
#include "harness/systems/kafka/cluster/secure_cluster.h"
#include "harness/systems/kafka/expiries.h"
#include "harness/systems/kafka/linearizability.h"
#include "harness/systems/kafka/omissions.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "harness/systems/kafka/spec/tolerance.h"
#include "harness/systems/kafka/topics/compacted_topics.h"
#include "harness/systems/kafka/topics/retained_topics.h"

namespace faultline::harness {
namespace {

namespace anomaly = checkers::anomaly;
using checkers::Finding;
using checkers::say;

checkers::LogPromises promises_of(RunState& state) {
  const Scenario& scenario = state.scenario;
  checkers::LogPromises promises;
  promises.tolerated = tolerated(scenario);
  // A send may consist of several batches, and the rules treat a send with acks=0 or 1 as
  // indefinite.
  promises.indefinite_in_order = false;
  promises.polls_take_turns = true;
  promises.has_all_commits = !has_applications(scenario);

  // A duplicate is a failure for idempotent producers, or for all producers if the scenario forbids
  // duplicates.
  if (!tolerates(scenario, anomaly::duplicate) &&
      std::ranges::count(spec_of(scenario).checks.forbid, anomaly::duplicate) == 0) {
    promises.tolerated.emplace_back(anomaly::duplicate);
    promises.idempotent_processes = state.idempotent_processes;
  }

  promises.forbids_exhaustion = forbids(scenario, anomaly::share_exhausted);
  promises.read_uncommitted_processes = state.read_uncommitted_processes;
  promise_expiries(state, promises);
  promise_retention(state, promises);
  promise_compaction(state, promises);

  promises.produce_p99 = spec_of(scenario).checks.produce_p99;
  // A producer sends a partition's batches one after the other, so that records of a key keep their
  // order whatever happens.
  promises.key_order = std::ranges::any_of(
      spec_of(scenario).producers, [](const Producer& producer) { return producer.keys > 0; });
  if (promises.key_order) promises.unfenced_processes = state.unfenced_processes;
  promises.write_bound = spec_of(scenario).liveness.write_stall;
  if (const auto ownership = spec_of(scenario).liveness.ownership)
    promises.ownership_bound = *ownership + longest_timeouts(scenario);

  for (const Pipeline& pipeline : spec_of(scenario).pipelines)
    promises.exactly_once_groups.push_back(pipeline.name);
  for (const Group& group : spec_of(scenario).groups) {
    promises.at_least_once_groups.push_back(group.name);
    if (std::ranges::count(spec_of(scenario).checks.forbid, anomaly::redelivered) > 0)
      promises.at_most_once_groups.push_back(group.name);
  }
  for (const auto& group : spec_of(scenario).share_groups)
    promises.at_least_once_groups.push_back(group.name);
  for (const Members* group : groups_of(scenario)) {
    if (std::ranges::count(group->protocols, GroupProtocol::consumer) > 0)
      promises.member_epoch_groups.push_back(group->name);
  }
  return promises;
}

bool may_begin_in_middle(const Scenario& scenario, const std::string& topic) {
  const auto may_seek = [&](const Consumer& one) {
    return (one.topics.empty() || std::ranges::count(one.topics, topic) > 0) &&
           (one.start != StartAt::earliest || one.seek_every > 0s);
  };
  const auto begins_at_end = [&](const Members* group) {
    return std::ranges::count(topics_read_by(scenario, *group), topic) > 0 &&
           reset_of(scenario, *group) == StartAt::latest;
  };
  return std::ranges::any_of(spec_of(scenario).consumers, may_seek) ||
         std::ranges::any_of(groups_of(scenario), begins_at_end);
}

// A record that no reader got, although one got a later record, is lost only if nobody may pass
// over it. Without the partition's last final read that is unknown if a reader begins in the
// middle, or if retention may have deleted the record unseen. But a record that the earlier read of
// the surviving majority has missed is lost in any case.
void excuse_unread_partitions(const RunState& state, checkers::LogPromises& promises) {
  for (const auto& [index, partition] : state.recorder.history().topic_partitions) {
    if (state.read_to_end.contains(partition)) continue;
    const RetentionLimits limits = retention_limits(state, partition.topic);
    if (may_begin_in_middle(state.scenario, partition.topic) ||
        (!state.traits.reports_deletions && (limits.age || limits.bytes)))
      promises.retention.push_back({.partition = index,
                                    .log_start = INT64_MAX,
                                    .deleted_below = INT64_MAX,
                                    .after_final_read = true});
  }
}

checkers::Guarantees guarantees_of(const RunState& state, const checkers::LogPromises& promises,
                                   const Evidence& evidence) {
  checkers::Guarantees guarantees{.tolerated = promises.tolerated, .log = promises};
  if (!state.spec.checks.log) guarantees.waived = "the scenario has checks.log = false";
  if (!evidence.clients.reads().done && !state.run.is_beyond_fault_model())
    guarantees.incomplete =
        "the final reads did not finish, so it is unknown whether records are lost";

  const checkers::LogHistory& history = state.run.result.history;
  for (const Property& property : state.scenario.properties) {
    if (!evidence.set_up || property.measure == Measure::none ||
        is_sampled_in_cluster(property.measure))
      continue;
    checkers::MeasureBound& bound =
        guarantees.bounds.emplace_back(measure_bound_of(property, state.scenario.duration));
    for (const auto& [index, partition] : history.topic_partitions) {
      if (property.topics.empty() || std::ranges::count(property.topics, partition.topic) > 0)
        bound.partitions.push_back(index);
    }
    for (const auto& [process, name] : history.names.processes) {
      if (name == end_reader_name) bound.observers.push_back(process);
    }
  }
  return guarantees;
}

// Without these counts, "100 % of the acknowledged records were read" hides the refused ones.
void count_failed_sends(const RunState& state) {
  RunResult& result = state.run.result;
  const checkers::LogHistory& history = result.history;
  std::map<std::string, std::uint64_t> by_error;
  for (const checkers::LogOperation& send : history.operations) {
    if (send.error == 0 || send.told() == checkers::Outcome::ok || history.sent_by(send).empty())
      continue;
    const std::string& error = history.errors[send.error];
    // A reason of the workload itself, such as an abort on purpose, has no code.
    const auto code = state.error_codes.find(error);
    by_error[code == state.error_codes.end() ? error : std::string(code->second)] +=
        history.sent_by(send).size();
  }
  for (const auto& [error, records] : by_error)
    result.metrics.push_back({"unacknowledged_" + error, error, records});
}

/// Returns the progress that the healed system has failed to make. The result is empty if nothing
/// is missing.
LivenessFailure missing_progress(const Scenario& scenario, const GroupLedger& ledger,
                                 const Evidence& evidence) {
  const std::string bound = format_duration(catch_up_bound(scenario));
  const auto after_healing = [&](LivenessFailure missing) {
    missing.text = bound + " after everything had healed, " + missing.text;
    return missing;
  };

  if (!evidence.set_up)
    return {"set-up", "the brokers did not start, or the topics could not be created, within " +
                          bound + ", before any fault"};
  if (const LivenessFailure& missing = evidence.core_failure; !missing.empty()) {
    return {"majority/" + missing.variant,
            bound + " after a majority had healed, the rest frozen, " + missing.text,
            missing.partition};
  }

  if (!evidence.stall.empty()) return after_healing(evidence.stall);
  if (const LivenessFailure required = ledger.missing_progress(); !required.empty())
    return after_healing(required);
  if (!evidence.clients.have_finished())
    return {"clients-busy",
            "clients were still busy with one operation " + bound + " after everything had healed"};
  if (!evidence.clients.reads().done) {
    return after_healing(
        {"final-reads",
         std::to_string(evidence.clients.reads().written) + " partitions had taken a write and " +
             std::to_string(evidence.clients.reads().read) +
             " were read to their end; the last error was: " +
             (evidence.clients.reads().last_error.empty() ? "none"
                                                          : evidence.clients.reads().last_error)});
  }
  return after_healing(evidence.not_converged);
}

// A conformance test expects the responses of a broker with default settings. Under others, nobody
// knows whether the broker or the test is wrong.
void withhold_conformance_findings(const Scenario& scenario, checkers::Verdict& verdict) {
  const auto is_of_test = [](const auto& one) {
    return one.failure &&
           (one.anomaly == anomaly::wrong_response || one.anomaly == anomaly::never_happened);
  };
  const auto first = std::ranges::find_if(verdict.findings, is_of_test);
  if (first == verdict.findings.end()) return;
  const std::vector<std::string> foreign = settings_foreign_to_tests(scenario);
  if (foreign.empty()) return;

  verdict.outcome = checkers::Verdict::Outcome::unknown;
  verdict.reason = "the conformance tests assume the default of " + listed(foreign) +
                   ", so run them without that. One has failed: " + to_text(first->sentence);
  std::erase_if(verdict.findings, is_of_test);
  std::erase_if(verdict.counts, is_of_test);
}

// Returns the findings of the white-box monitors, with times relative to the start of the workload.
checkers::Verdict seen_inside(RunState& state) {
  checkers::Verdict verdict;
  std::move(state.seen_inside).into(verdict);
  withhold_conformance_findings(state.scenario, verdict);
  for (Finding& finding : verdict.findings)
    finding.seen = checkers::Sighting{state.run.since_begin(finding.seen->from),
                                      state.run.since_begin(finding.seen->at)};
  return verdict;
}

// Every rule set gets a count, so that the report can name the sets that were never applied.
void count_examined(const RunState& state, const checkers::LogPromises& promises,
                    const Evidence& evidence) {
  Run& run = state.run;
  for (const checkers::RuleSet* set : rule_sets::all) run.count(*set, 0);

  if (evidence.set_up) run.count(rule_sets::healed_clusters);
  for (checkers::Examined& set : checkers::examined_in(run.result.history, promises)) {
    if (!state.spec.checks.log || run.is_beyond_fault_model()) set.count = 0;
    run.result.examined.push_back(std::move(set));
  }
  for (checkers::Examined& set : checkers::examined_in(run.result.log.shares))
    run.result.examined.push_back(std::move(set));
}

void count_share_records(RunResult& result) {
  const checkers::ShareTotals& totals = result.log.shares;
  const auto add = [&](const std::string& id, const char* noun, std::uint64_t count) {
    if (count > 0) result.metrics.push_back({"share_records_" + id, noun, count});
  };
  add("accepted", "records accepted", totals.accepted);
  add("rejected", "rejected", totals.rejected);
  add("in_doubt", "acknowledged without a response", totals.in_doubt);
  add("exhausted", "out of attempts", totals.exhausted);
  add("delivered", "deliveries", totals.deliveries);
  add("dead", "dead letters", totals.dead_letters);
  add("dead_missing", "dead letters missing", totals.missing_dead_letters);
}

}  // namespace

// A run must stay the same under forbid_loss(), so no loss that it could forbid ends the workload.
// The final reads show those anyway.
bool suspects_failure(RunState& state) {
  if (!state.unexpected_errors.empty() && !tolerates(state.scenario, anomaly::server_error))
    return true;
  const std::vector<Exemption> exemptions = state.run.result.exemptions;
  const checkers::LogPromises promises = promises_of(state);
  state.run.result.exemptions = exemptions;  // The last check adds them, once.
  checkers::LogHistory history = state.recorder.history();
  checkers::count_times_from(state.run.began(), history);
  add_ages_and_sizes(state, promises, history);
  return std::ranges::any_of(
      checkers::check_run_log(history, promises).findings, [](const Finding& one) {
        return one.failure && !checkers::is_loss(one.anomaly) &&
               checkers::rule_of(one.anomaly).severity == checkers::Severity::safety;
      });
}

void report_unexpected_errors(const RunState& state) {
  Run& run = state.run;
  for (const UnexpectedError& unexpected_error : state.unexpected_errors) {
    const Time at = run.since_begin(unexpected_error.at);

    run.report({.anomaly = std::string(state.traits.rule_of_errors),
                .sentence = say("{}: {}", unexpected_error.node, unexpected_error.what),
                .seen = checkers::Sighting{after(at, -RunState::sighting_background), at},
                .variant = unexpected_error.variant});
  }
}

void collect_findings(RunState& state, const Evidence& evidence) {
  Run& run = state.run;
  RunResult& result = run.result;
  const Scenario& scenario = state.scenario;
  checkers::LogPromises promises = promises_of(state);
  if (!evidence.clients.reads().done) excuse_unread_partitions(state, promises);

  for (const auto& [node, life] : state.groups.members) {
    if (life.close_transaction) life.close_transaction();
  }
  result.history = std::move(state.recorder).take();
  checkers::count_times_from(state.run.began(), result.history);
  result.history.faults = result.fault_times;
  add_ages_and_sizes(state, promises, result.history);
  result.is_log = true;

  // The end reader is none of the scenario's clients, so it has no part in their metrics.
  result.service =
      checkers::measure_service(result.history, run.since_begin(evidence.clients.stopped_at()));
  const EndReader& end_reader = evidence.clients.end_reader();
  std::optional<checkers::Vacuity> tested;
  if (end_reader.read_count() > 0)
    tested = checkers::measure_vacuity(result.history, checkers::build_log_model(result.history));
  const std::vector<EndReader::Answer> answers = end_reader.add_to(result.history, run.began());
  if (checks_linearizability(scenario)) promises.real_time = real_time_rules(state, result.history);

  result.guarantees = guarantees_of(state, promises, evidence);
  if (!result.guarantees.waived.empty()) {
    result.exemptions.push_back({std::string(history_of_clients), result.guarantees.waived,
                                 Exemption::Kind::clients_unchecked});
  } else if (!result.guarantees.incomplete.empty() &&
             tolerates(state.scenario, anomaly::no_progress)) {
    result.exemptions.push_back({std::string(history_of_clients), result.guarantees.incomplete,
                                 Exemption::Kind::clients_unchecked});
  }
  run.check_history();
  if (tested) result.log.vacuity = *std::move(tested);
  name_answering_brokers(state, answers, result.log);
  count_examined(state, promises, evidence);
  count_share_records(result);
  count_failed_sends(state);
  if (state.groups.fenced_calls > 0)
    result.metrics.push_back({"fenced_calls",
                              "calls of producers were refused because their epoch was over",
                              state.groups.fenced_calls});
  report_linearizability(state);

  run.report(seen_inside(state));
  if (const LivenessFailure missing = missing_progress(scenario, state.groups, evidence);
      !missing.empty() && state.set_up_refusal.empty() && !evidence.lacks_server) {
    run.report({.anomaly = std::string(anomaly::no_progress),
                .subject = missing.partition,
                .sentence = evidence.lost_quorum.empty()
                                ? missing.text
                                : evidence.lost_quorum + ". " + missing.text,
                .seen = checkers::Sighting{run.since_begin(evidence.proof.from),
                                           run.since_begin(evidence.proof.at)},
                .variant = missing.variant});
  }
  report_unexpected_errors(state);

  const auto too_little = [&](checkers::Sentence what) {
    run.report({.anomaly = std::string(anomaly::vacuous), .sentence = std::move(what)});
  };
  if (!state.set_up_refusal.empty()) {
    too_little(state.set_up_refusal);
    result.refusal = state.set_up_refusal;
    result.omissions.push_back({"the workload never began", state.set_up_refusal});
  }
  if (evidence.set_up) report_omissions(state);
  if (evidence.set_up && !evidence.clients.have_achieved()) {
    too_little(
        std::string(
            "during the workload no record was acknowledged to a client, and none was read") +
        (spec_of(scenario).producers.empty() ? ": the scenario has no [[producer]]" : ""));
  }
  if (evidence.set_up && answers.empty() &&
      std::ranges::count(spec_of(scenario).checks.forbid, anomaly::stale_end) > 0)
    too_little(
        std::string("'stale-end' is forbidden, but no end was read: the settings and faults "
                    "of each topic may lose committed records"));
  for (const std::string& unmet :
       checkers::unmet(spec_of(scenario).checks.require, result.log.vacuity)) {
    too_little(unmet);
  }

  const auto require_often = [&](std::uint64_t times, std::int64_t required,
                                 std::string_view what) {
    if (times >= static_cast<std::uint64_t>(required)) return;
    too_little(say("{} {} times, {} are required", what, times, required));
  };
  const std::uint64_t demanded = result.metric("partitions_demanded");
  const bool tests_majority =
      evidence.set_up && spec_of(scenario).liveness.core == CoreKind::majority;
  if (tests_majority &&
      demanded < static_cast<std::uint64_t>(spec_of(scenario).liveness.min_demanded))
    too_little(say("{} partitions had to make progress with the majority, {} are required",
                   demanded, spec_of(scenario).liveness.min_demanded));

  require_often(evidence.changes.deletions, spec_of(scenario).checks.min_deletions,
                "retention has deleted");
  require_often(evidence.changes.started_over, spec_of(scenario).checks.min_started_over,
                "followers have started over");
  require_often(evidence.changes.compactions, spec_of(scenario).checks.min_compactions,
                "logs were compacted");
  require_often(evidence.changes.disks_freed, spec_of(scenario).checks.min_disks_freed,
                "full disks had room again");
  require_often(state.groups.assignments, spec_of(scenario).checks.min_assignments,
                "members were given partitions");
  require_often(state.groups.commits, spec_of(scenario).checks.min_commits,
                "offsets were committed");
  require_often(state.groups.transactions, spec_of(scenario).checks.min_transactions,
                "transactions were committed");
  require_often(state.groups.accepted, spec_of(scenario).checks.min_accepted,
                "records were accepted");
  if (state.security != nullptr) {
    require_often(std::min(state.security->attempts_passed, state.security->attempts_refused),
                  spec_of(scenario).checks.min_access_attempts,
                  "users' attempts have both passed and been refused");
  }
  require_often(state.remade.count(), spec_of(scenario).checks.min_recreated,
                "topics were made again");
}

}  // namespace faultline::harness
