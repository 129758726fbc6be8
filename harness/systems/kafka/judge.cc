#include "harness/systems/kafka/judge.h"

#include <algorithm>
#include <iterator>
#include <map>

#include "checkers/log/judge.h"
#include "harness/scenario/text_values.h"
#include "harness/systems/kafka/compacted_topics.h"
#include "harness/systems/kafka/tolerance.h"

namespace faultline::harness {
namespace {

namespace anomaly = checkers::anomaly;
using checkers::Finding;
using checkers::say;
using checkers::Severity;

checkers::LogPromises promises_of(RunState& state) {
  const Scenario& scenario = state.scenario;
  checkers::LogPromises promises;
  promises.tolerated = tolerated(scenario);
  promises.indefinite_in_order = false;  // a send may be several batches, and the rules take one with acks=0 or 1 as indefinite
  // A duplicate is a failure of those producers that are idempotent, or of all if the scenario forbids it.
  if (!tolerates(scenario, anomaly::duplicate) && std::ranges::count(scenario.checks.forbid, anomaly::duplicate) == 0) {
    promises.tolerated.emplace_back(anomaly::duplicate);
    promises.idempotent_processes = state.idempotent_processes;
  }
  const auto retains_from = [&](checkers::PartitionIndex partition, std::int64_t offset) {
    promises.retention.push_back({.partition = partition, .log_start = offset, .deleted_below = offset});
  };
  for (const auto& [partition, offset] : state.deleted_below) retains_from(state.history_partition(partition), offset);
  for (const auto& [partition, offset] : state.entered_at) retains_from(partition, offset);
  promise_compaction(state, promises);
  promises.produce_p99 = scenario.checks.produce_p99;
  // A producer sends a partition's batches one after the other, so that records of a key keep their order whatever happens.
  promises.key_order = std::ranges::any_of(scenario.producers, [](const Producer& producer) { return producer.keys > 0; });
  promises.write_bound = scenario.liveness.write_stall;
  promises.ownership_bound = scenario.liveness.ownership;
  for (const Pipeline& pipeline : scenario.pipelines) promises.exactly_once_groups.push_back(pipeline.name);
  for (const Members* group : groups_of(scenario)) {
    if (std::ranges::count(group->protocols, GroupProtocol::consumer) > 0) promises.member_epoch_groups.push_back(group->name);
  }
  return promises;
}

class Judgement {
 public:
  explicit Judgement(const Scenario& scenario) : scenario_(scenario) {}

  void add(std::string_view anomaly, checkers::Sentence what, std::optional<checkers::Sighting> seen = {},
           const std::string& variant = {}, const Subject& subject = {}) {
    const bool failure = !tolerates(scenario_, anomaly);
    Broken& rule = broken_[checkers::rank_of(anomaly)];
    if (rule.counts.empty()) rule.counts.push_back({std::string(anomaly), failure, 0});
    ++rule.counts.front().count;
    if (!failure) return;
    rule.findings.push_back(
        {.anomaly = std::string(anomaly), .subject = subject, .sentence = std::move(what), .seen = seen, .variant = variant});
  }

  void add(const checkers::Verdict& verdict) {
    for (const checkers::AnomalyCount& count : verdict.counts) broken_[checkers::rank_of(count.anomaly)].counts.push_back(count);
    for (const Finding& finding : verdict.findings) {
      if (finding.failure) broken_[checkers::rank_of(finding.anomaly)].findings.push_back(finding);
    }
    if (verdict.outcome == checkers::Verdict::Outcome::unknown) add(anomaly::surprise, verdict.reason, {}, "no-verdict");
  }

  /// Causes come before their consequences.
  void into(RunResult& result) && {
    for (auto& [rank, rule] : broken_) {
      std::ranges::move(rule.counts, std::back_inserter(result.counts));
      std::ranges::move(rule.findings, std::back_inserter(result.findings));
    }
  }

 private:
  struct Broken {
    std::vector<checkers::AnomalyCount> counts;
    std::vector<Finding> findings;
  };

  const Scenario& scenario_;
  std::map<std::size_t, Broken> broken_;  // rules, by rank
};

// Safety before liveness before the rest: what a run is known for is the worst that it showed.
RunResult::Outcome outcome_of(const std::vector<Finding>& findings) {
  const auto any = [&](Severity severity) {
    return std::ranges::any_of(findings, [&](const Finding& f) { return checkers::rule_of(f.anomaly).severity == severity; });
  };
  if (any(Severity::safety)) return RunResult::Outcome::safety;
  if (any(Severity::internal)) return RunResult::Outcome::internal;
  if (any(Severity::liveness)) return RunResult::Outcome::liveness;
  return any(Severity::vacuous) ? RunResult::Outcome::vacuous : RunResult::Outcome::valid;
}

/// Why the healed system is not where it should be; empty if it is.
Shortfall missing_progress(const Scenario& scenario, const GroupLedger& ledger, const Evidence& evidence) {
  const std::string bound = format_duration(scenario.liveness.bound);
  const auto after_healing = [&](Shortfall missing) {
    missing.text = bound + " after everything had healed, " + missing.text;
    return missing;
  };
  if (!evidence.set_up)
    return {"set-up", "the brokers did not start, or the topics could not be created, within " + bound + ", before any fault"};
  if (const Shortfall& missing = evidence.core_failure; !missing.empty()) {
    return {"majority/" + missing.variant, bound + " after a majority had healed, the rest frozen, " + missing.text,
            missing.partition};
  }
  if (const Shortfall owed = ledger.missing_progress(); !owed.empty()) return after_healing(owed);
  if (!evidence.clients_finished)
    return {"clients-busy", "clients were still busy with one operation " + bound + " after everything had healed"};
  if (!evidence.reads.done) {
    return after_healing({"final-reads", std::to_string(evidence.reads.written) + " partitions had taken a write and " +
                                             std::to_string(evidence.reads.read) +
                                             " were read to their end; the last error was: " +
                                             (evidence.reads.last_error.empty() ? "none" : evidence.reads.last_error)});
  }
  return after_healing(evidence.not_converged);
}

// What was seen from the inside, with times that count from the start of the trial.
checkers::Verdict seen_inside(RunState& state) {
  checkers::Verdict verdict;
  std::move(state.seen_inside).into(verdict);
  for (Finding& finding : verdict.findings)
    finding.seen = checkers::Sighting{state.since_begin(finding.seen->from), state.since_begin(finding.seen->at)};
  return verdict;
}

}  // namespace

void judge(RunResult& result, RunState& state, const Evidence& evidence) {
  const Scenario& scenario = state.scenario;
  const checkers::LogPromises promises = promises_of(state);
  for (const auto& [node, life] : state.groups.members) {
    if (life.close_transaction) life.close_transaction();
  }
  result.history = std::move(state.recorder).take();
  checkers::count_times_from(state.began, result.history);
  result.log = scenario.checks.log ? judge_log(result.history, promises) : judge_log(result.history, promises, {});
  Judgement judgement(scenario);
  judgement.add(result.log);
  judgement.add(seen_inside(state));
  if (const Shortfall missing = missing_progress(scenario, state.groups, evidence); !missing.empty()) {
    judgement.add(anomaly::no_progress, missing.text,
                  checkers::Sighting{state.since_begin(evidence.proof.from), state.since_begin(evidence.proof.at)},
                  missing.variant, missing.partition);
  }
  for (const Surprise& surprise : state.surprises) {
    const Time at = state.since_begin(surprise.at);
    judgement.add(anomaly::surprise, say("{}: {}", surprise.node, surprise.what),
                  checkers::Sighting{after(at, -RunState::sighting_background), at}, surprise.variant);
  }
  if (evidence.set_up && !evidence.clients_achieved) {
    judgement.add(anomaly::vacuous, std::string("during the trial no record was acknowledged to a client, and none was read") +
                                        (scenario.producers.empty() ? ": the scenario has no [[producer]]" : ""));
  }
  for (const std::string& unmet : checkers::unmet(scenario.checks.require, result.log.vacuity)) {
    judgement.add(anomaly::vacuous, unmet);
  }
  const auto require_often = [&](std::uint64_t times, std::int64_t required, std::string_view what) {
    if (times >= static_cast<std::uint64_t>(required)) return;
    judgement.add(anomaly::vacuous, say("{} {} times, {} are required", what, times, required));
  };
  if (result.core && result.core->demanded < static_cast<std::uint64_t>(scenario.liveness.min_demanded)) {
    judgement.add(anomaly::vacuous, say("{} partitions owed progress to the core, {} are required", result.core->demanded,
                                        scenario.liveness.min_demanded));
  }
  require_often(evidence.retention.deletions(), scenario.checks.min_deletions, "retention has deleted");
  require_often(evidence.retention.started_over(), scenario.checks.min_started_over, "followers have started over");
  require_often(evidence.retention.compactions(), scenario.checks.min_compactions, "logs were compacted");
  require_often(evidence.retention.disks_freed(), scenario.checks.min_disks_freed, "full disks had room again");
  require_often(state.groups.assignments, scenario.checks.min_assignments, "members were given partitions");
  require_often(state.groups.commits, scenario.checks.min_commits, "offsets were committed");
  require_often(state.groups.transactions, scenario.checks.min_transactions, "transactions were committed");
  require_often(state.remade.count(), scenario.checks.min_recreated, "topics were made again");
  std::move(judgement).into(result);
  result.outcome = outcome_of(result.findings);
}

}  // namespace faultline::harness
