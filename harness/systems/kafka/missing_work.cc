#include "harness/systems/kafka/missing_work.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "checkers/rules.h"
#include "harness/scenario/text_values.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {
namespace {

LivenessFailure first_missing_progress(const Scenario& scenario, const Evidence& evidence) {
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
  for (const auto& workload : evidence.clients.workloads()) {
    if (const LivenessFailure missing = workload->missing_progress(); !missing.empty())
      return after_healing(missing);
  }
  if (!evidence.clients.have_finished())
    return {"clients-busy",
            "clients were still busy with one operation " + bound + " after everything had healed"};
  return after_healing(evidence.not_converged);
}

void report_vacuous(Run& run, checkers::Sentence what) {
  run.report({.anomaly = std::string(checkers::anomaly::vacuous), .sentence = std::move(what)});
}

std::vector<Minimum> all_minimums(const Checks& checks, const Evidence& evidence) {
  const LogChanges& changes = evidence.changes;
  std::vector<Minimum> all{
      {"retention has deleted", changes.deletions, checks.min_deletions},
      {"followers have started over", changes.started_over, checks.min_started_over},
      {"logs were compacted", changes.compactions, checks.min_compactions},
      {"full disks had room again", changes.disks_freed, checks.min_disks_freed}};
  for (const auto& workload : evidence.clients.workloads()) {
    for (Minimum minimum : workload->minimums()) {
      if (const auto same = std::ranges::find(all, minimum.what, &Minimum::what);
          same != all.end()) {
        minimum.times += same->times;
        all.erase(same);
      }
      all.push_back(minimum);
    }
  }
  return all;
}

}  // namespace

void report_missing_progress(const RunState& state, const Evidence& evidence) {
  const LivenessFailure missing = first_missing_progress(state.scenario, evidence);
  if (missing.empty() || !state.errors.set_up_refusal().empty() ||
      (evidence.is_cut_short && evidence.stall.empty()))
    return;
  Run& run = state.run;
  run.report({.anomaly = std::string(checkers::anomaly::no_progress),
              .subject = missing.partition,
              .sentence = evidence.lost_quorum.empty() ? missing.text
                                                       : evidence.lost_quorum + ". " + missing.text,
              .seen = checkers::Sighting{run.since_begin(evidence.proof.from),
                                         run.since_begin(evidence.proof.at)},
              .variant = missing.variant});
}

void report_idle_run(const RunState& state, const Evidence& evidence) {
  Run& run = state.run;
  if (const std::string& refusal = state.errors.set_up_refusal(); !refusal.empty()) {
    report_vacuous(run, refusal);
    run.result.refusal = refusal;
    run.result.omissions.push_back({"the workload never began", refusal});
  }
  if (!evidence.set_up || evidence.clients.have_achieved()) return;
  report_vacuous(
      run,
      std::string("during the workload no record was acknowledged to a client, and none was read") +
          (state.spec.producers.empty() ? ": the scenario has no [[producer]]" : ""));
}

void report_minimums(const RunState& state, const Evidence& evidence) {
  Run& run = state.run;
  for (const std::string& unmet :
       checkers::unmet(state.spec.checks.require, run.result.log.vacuity))
    report_vacuous(run, unmet);

  const Liveness& liveness = state.spec.liveness;
  const std::uint64_t demanded = run.result.metric("partitions_demanded");
  if (evidence.set_up && liveness.core == CoreKind::majority &&
      std::cmp_less(demanded, liveness.min_demanded))
    report_vacuous(
        run, checkers::say("{} partitions had to make progress with the majority, {} are required",
                           demanded, liveness.min_demanded));

  for (const auto& [what, times, least] : all_minimums(state.spec.checks, evidence)) {
    if (std::cmp_less(times, least))
      report_vacuous(run, checkers::say("{} {} times, {} are required", what, times, least));
  }
}

}  // namespace faultline::harness
