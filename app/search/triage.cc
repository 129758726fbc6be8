#include "app/search/triage.h"

#include <algorithm>

#include "app/explain/rules.h"
#include "app/model/applications.h"
#include "base/check.h"

namespace faultline::harness {
namespace {

constexpr std::size_t reducing_runs_max = 100;  // For one cause in one storm.

bool has_symptom_of(const FailureId& id, std::span<const FailureId> ids) {
  return std::ranges::any_of(ids, std::bind_front(has_same_symptom, id));
}

RunResult::Outcome severity_of_findings(std::span<const AppFinding> findings) {
  const auto has = [&](checkers::Severity severity) {
    return std::ranges::any_of(findings, [&](const AppFinding& one) {
      const checkers::Rule* rule = checkers::find_rule(one.rule);
      return rule != nullptr && rule->severity == severity;
    });
  };
  if (findings.empty()) return RunResult::Outcome::valid;
  if (has(checkers::Severity::safety)) return RunResult::Outcome::safety;
  return has(checkers::Severity::liveness) ? RunResult::Outcome::liveness
                                           : RunResult::Outcome::internal;
}

class Triage {
 public:
  Triage(const Scenario& scenario, const KnownFailures& known, const TriageRunner& runner)
      : scenario_(scenario), accepted_(known.accepted), runner_(runner), known_(known.found) {
    for (const AcceptedFailure& one : accepted_)
      known_.insert(known_.end(), one.ids.begin(), one.ids.end());
  }

  void examine(AppRunResult run) {
    if (!run.has_failed()) return;
    if (!runner_.run) return take(run);

    add_threads(run);
    if (is_storm(run)) {
      examine_storm(run);
    } else {
      take(run);
    }
    examine_other_checks(run);
  }

  /// Only the accepted failures, the witnesses and the doubts are set.
  const AppRunResult& found() const { return found_; }

 private:
  void add_threads(AppRunResult& run) const {
    const auto stall = std::ranges::find(run.findings, program_rules::stalled, &AppFinding::rule);
    if (stall != run.findings.end())
      identify_stall(stall->ids, runner_.threads(scenario_of_witness(scenario_, run)));
  }

  void take(const AppRunResult& run) {
    const AppRunResult rest = with_failures(run, [this](const FailureId& id) {
      bool is_accepted = false;
      for (std::size_t index = 0; index < accepted_.size(); ++index) {
        const auto covers_it = [&](const FailureId& one) { return covers(one, id); };
        if (std::ranges::none_of(accepted_[index].ids, covers_it)) continue;
        found_.accepted.insert(index);
        is_accepted = true;
      }
      return !is_accepted;
    });
    if (rest.has_failed()) found_.witnesses.push_back(rest);
    for (const FailureId& id : rest.failure_ids()) known_.push_back(id);
  }

  AppRunResult run_without(AppRunResult parent, std::span<const std::string> faults) {
    parent.dropped_faults.insert(faults.begin(), faults.end());
    std::optional<AppRunResult> run = runner_.run(scenario_of_witness(scenario_, parent));
    if (!run) return {.outcome = AppOutcome::inconclusive};

    run->dropped_faults = parent.dropped_faults;
    run->dropped_checks = parent.dropped_checks;
    run->failing_batch = parent.failing_batch;
    found_.diverges_from_copy = found_.diverges_from_copy || run->diverges_from_copy;
    return *std::move(run);
  }

  void examine_other_checks(AppRunResult run) {
    const auto failed =
        std::ranges::find(run.findings, program_rules::check_failed, &AppFinding::rule);
    if (failed == run.findings.end() || run.checks.size() < 2) return;

    // The status of a client is a check that cannot be left out, so it fails again.
    const bool is_dropped = run.dropped_checks.insert(failed->check).second;
    const AppRunResult rest = is_dropped ? run_without(run, {}) : AppRunResult();
    if (!is_dropped || rest.outcome == AppOutcome::inconclusive)
      found_.doubts.push_back("the other checks had no verdict after '" + failed->check +
                              "' had failed");
    found_.needs_option = found_.needs_option || rest.needs_option;
    examine(rest);
  }

  // --- storms ---

  std::vector<std::string> faults_of(const AppRunResult& run,
                                     const std::function<bool(const FaultSpec&)>& is_wanted) const {
    std::vector<std::string> ids;
    for (const FaultSpec& fault : scenario_.faults) {
      if (!run.dropped_faults.contains(fault.id) && is_wanted(fault)) ids.push_back(fault.id);
    }
    return ids;
  }

  void examine_storm(const AppRunResult& storm) {
    std::set<std::set<std::string>> explaining;  // The kinds of faults that each failure needs.
    for (const FailureId& id : storm.failure_ids()) {
      bool is_known = false;
      for (const FailureId& one : known_) {
        if (!covers(one, id)) continue;
        is_known = true;
        if (!id.has_cause()) explaining.insert(one.faults);
      }
      if (is_known) {
        take(with_failures(storm, std::bind_front(covers, id)));
        continue;
      }

      // A thread dump for each attempt is costly, and needed only if the storm has two stalls.
      AppRunResult small = reduced(storm, id, /*compares_threads=*/false);
      add_threads(small);
      if (!id.threads.empty() &&
          std::ranges::none_of(small.failure_ids(), std::bind_front(has_same_cause, id)))
        small = reduced(storm, id, /*compares_threads=*/true);
      take(small);
      // The reduction may have led to another failure than `id`, which must not hide it.
      const std::vector<FailureId> ids = small.failure_ids();
      if (std::ranges::none_of(ids, std::bind_front(has_same_cause, id)))
        explaining.insert(ids.front().faults);
    }
    take(with_failures(storm, [](const FailureId&) { return false; }));

    examine_behind(storm, explaining);
  }

  /// A failure that needs several kinds is gone without any one of them. Each is left out in turn,
  /// because another failure may need the others.
  void examine_behind(const AppRunResult& storm,
                      const std::set<std::set<std::string>>& explaining) {
    if (explaining.empty()) return;
    const auto size = [](const std::set<std::string>& kinds) { return kinds.size(); };
    for (const std::string& left_out : *std::ranges::max_element(explaining, {}, size)) {
      const std::vector<std::string> dropped = faults_of(storm, [&](const FaultSpec& fault) {
        const std::string kind(info_of(fault.kind).name);
        return kind == left_out || explaining.contains({kind});
      });
      if (!dropped.empty()) examine(run_without(storm, dropped));
    }
  }

  /// Leaves out ever smaller shares of the faults. The result has the symptom of `id`.
  AppRunResult reduced(AppRunResult run, const FailureId& id, bool compares_threads) {
    const auto is_alike = std::bind_front(
        id.rule == program_rules::stalled && !compares_threads ? has_same_symptom : is_same_failure,
        id);
    std::optional<AppRunResult> part;  // It has fewer faults than `run`, and only the symptom.
    std::size_t runs = 0;
    const auto drops = [&](std::span<const std::string> faults) {
      if (faults.empty() || runs++ >= reducing_runs_max) return false;
      AppRunResult smaller = run_without(run, faults);
      if (compares_threads) add_threads(smaller);
      if (std::ranges::none_of(smaller.failure_ids(), is_alike)) {
        if (has_symptom_of(id, smaller.failure_ids())) part = std::move(smaller);
        return false;
      }
      run = std::move(smaller);
      part.reset();
      return true;
    };

    drops(faults_of(run, [&](const FaultSpec& one) { return !run.injected.contains(one.id); }));
    for (std::size_t share = SIZE_MAX / 2;;) {
      const std::vector<std::string> left = faults_of(run, [](const FaultSpec&) { return true; });
      if (left.size() < 2) break;
      share = (std::min(share, left.size()) + 1) / 2;
      bool has_dropped = false;
      for (std::size_t end = left.size(); end > 0; end -= std::min(share, end))
        has_dropped = drops(std::span(left).first(end).last(std::min(share, end))) || has_dropped;
      if (share == 1 && !has_dropped) break;
    }
    if (!part || runs > reducing_runs_max) return run;

    found_.doubts.push_back("a storm showed " + failure_name(id) +
                            ", but only with faults that cause " +
                            failure_name(part->failure_ids().front()) + " by themselves");
    return *std::move(part);
  }

  // These members never change.
  const Scenario& scenario_;
  const std::span<const AcceptedFailure> accepted_;
  const TriageRunner& runner_;

  // These members change, and exist only in memory.
  std::vector<FailureId> known_;
  AppRunResult found_;
};

}  // namespace

bool is_storm(const AppRunResult& run) {
  return run.injected.size() > telling_faults_max && run.failing_batch.empty();
}

bool KnownFailures::may_accept(const AppRunResult& failed) const {
  return std::ranges::all_of(failed.findings, [this](const AppFinding& finding) {
    return !finding.ids.empty() && std::ranges::any_of(accepted, [&](const AcceptedFailure& one) {
      return has_symptom_of(finding.ids.front(), one.ids);
    });
  });
}

AppRunResult KnownFailures::without_failures_of(std::span<const AppRunResult> alone,
                                                const AppRunResult& batch) const {
  std::vector<FailureId> shown;
  for (const AppRunResult& run : alone) {
    for (const std::size_t index : run.accepted)
      std::ranges::copy(accepted.at(index).ids, std::back_inserter(shown));
    for (const AppRunResult& witness : run.witnesses)
      std::ranges::copy(witness.failure_ids(), std::back_inserter(shown));
  }
  // A batch has no thread dump. Its stall began in its last turn, whose fault has stalled alone.
  return with_failures(batch, [&](const FailureId& id) {
    if (id.rule == program_rules::stalled) return !has_symptom_of(id, shown);
    return std::ranges::none_of(shown, [&](const FailureId& one) { return covers(one, id); });
  });
}

AppRunResult triage(AppRunResult failed, const Scenario& scenario, const KnownFailures& known,
                    const TriageRunner& runner) {
  ENSURE(failed.has_failed());
  if (failed.failure_ids().empty()) return failed;

  Triage examination(scenario, known, runner);
  examination.examine(failed);
  failed.severity = RunResult::Outcome::valid;
  failed.findings.clear();
  failed.lets_search_go_on = known.keeps_going;
  add_triaged(failed, examination.found());
  ENSURE(failed.shows_failure());
  return failed;
}

void add_triaged(AppRunResult& result, const AppRunResult& other) {
  result.accepted.insert(other.accepted.begin(), other.accepted.end());
  std::ranges::copy(other.witnesses, std::back_inserter(result.witnesses));
  if (other.has_failed() && other.witnesses.empty()) result.witnesses.push_back(other);
  for (const std::string& doubt : other.doubts) {
    if (std::ranges::count(result.doubts, doubt) == 0) result.doubts.push_back(doubt);
  }
  result.needs_option = result.needs_option || other.needs_option;
  result.diverges_from_copy = result.diverges_from_copy || other.diverges_from_copy;
  result.lets_search_go_on = result.lets_search_go_on || other.lets_search_go_on;
  if (result.witnesses.empty()) return;

  result.severity = result.witnesses.front().severity;
  result.findings = result.witnesses.front().findings;
  result.counts = result.witnesses.front().counts;
}

Scenario scenario_of_witness(Scenario scenario, const AppRunResult& witness) {
  std::erase_if(scenario.faults,
                [&](const FaultSpec& one) { return witness.dropped_faults.contains(one.id); });
  for (Program& program : programs_of(scenario))
    std::erase_if(program.system.checks,
                  [&](const Check& one) { return witness.dropped_checks.contains(one.name); });
  return scenario;
}

AppRunResult with_failures(AppRunResult run, const std::function<bool(const FailureId&)>& keeps) {
  for (AppFinding& finding : std::exchange(run.findings, {})) {
    if (std::erase_if(finding.ids, std::not_fn(keeps)) > 0 && finding.ids.empty()) continue;
    if (!finding.ids.empty() && !finding.groups.empty()) {
      const reports::CauseGroup& group = finding.groups.at(finding.ids.front().group);
      finding.cause = group.cause;
      finding.mistake = group.mistake;
      finding.fix = group.fix;
    }
    run.findings.push_back(std::move(finding));
  }
  run.severity = severity_of_findings(run.findings);
  return run;
}

// The history of one stall depends on the fault that has led to it.
void identify_stall(std::span<FailureId> ids, const std::string& signature) {
  const auto stall = std::ranges::find(ids, program_rules::stalled, &FailureId::rule);
  if (stall == ids.end() || signature.empty()) return;
  stall->threads = signature;
  stall->mistake.clear();
  stall->history.clear();
}

}  // namespace faultline::harness
