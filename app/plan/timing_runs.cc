#include "app/plan/timing_runs.h"

#include <algorithm>

#include "app/trace/trace_view.h"
#include "harness/faults/topology.h"
#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

// Further input arrives within this time, and it is below the usual request timeouts.
constexpr Duration error_latency = 2s;
// A lock, a write, a mark and an unlock are four statements.
constexpr std::size_t paused_statements_max = 4;

bool commits_input(const Moment& moment, const WireTrace& baseline) {
  return std::ranges::count(baseline.commits, moment.request, &InputCommit::kind) > 0;
}

void add_late_error(std::vector<PlannedRun>& runs, const Moment& write,
                    const FaultSetting& setting) {
  const std::vector<FaultForm> forms = forms_of(FaultCategory::error_response, write, setting);
  if (forms.empty() || forms.front().front().kind != FaultKind::error_response) return;

  PlannedRun& run =
      runs.emplace_back(run_at(FaultCategory::error_response,
                               {FaultMaker::with_latency(forms.front().front(), error_latency)},
                               time_of(Occurrence::busiest, write, setting.baseline)));
  run.if_missed = "a late error, because no request came that could get one";

  // A record can be overtaken only by another of its key, and a turn has too few of those.
  if (setting.program.ordered && !commits_input(write, setting.baseline)) run.target.reset();
}

/// Returns a time for each statement whose writes name an input. Only those show a takeover.
std::vector<InjectionTime> times_of_statements(
    const Moment& write, TraceView<const RunTrace, const InputTrace, const WireTrace> baseline) {
  std::map<std::string_view, std::vector<const Reached*>> by_statement;
  for (const Reached& one : *write.times_in(baseline.wire())) {
    if (one.context.inputs.empty()) continue;
    std::vector<const Reached*>& known = by_statement[one.context.subject()];
    if (known.empty() || one.at < baseline.inputs().first_part_ended.value_or(no_deadline))
      known.push_back(&one);
  }

  std::vector<InjectionTime> times;
  for (const auto& [statement, all] : by_statement) {
    if (times.size() < paused_statements_max)
      times.push_back(time_for(*all[all.size() / 2], baseline.run()));
  }
  return times;
}

void add_takeovers(std::vector<PlannedRun>& runs, const Moment& write,
                   const FaultSetting& setting) {
  // A program that is tested with one instance may rely on being alone. One that calls no server
  // has no other lease than its session, which the ordinary pause outlasts.
  const AppTrace& baseline = setting.baseline;
  if (setting.program.count == 1 || baseline.calls.empty()) return;
  // An open transaction keeps its locks for any time.
  if (is_commit(write.request) || commits_input(write, baseline)) return;

  const Duration limit = std::max(takeover_time_max, beyond_session(baseline));
  FaultSpec pause = FaultMaker(write).lasting(FaultKind::pause, actor, limit);
  pause.release_when = takeover_probe.name;
  for (const InjectionTime& time : times_of_statements(write, baseline)) {
    PlannedRun& run = runs.emplace_back(run_at(FaultCategory::pause, {pause}, time));
    run.input_until = std::chrono::ceil<std::chrono::seconds>(time.reached) + short_fault_time;
    run.if_missed = "a takeover " + pause.when +
                    ", because no instance made the write of the paused one within " +
                    in_seconds(limit);
  }
}

}  // namespace

std::vector<PlannedRun> timing_runs(FaultCategory category, std::span<const Moment> moments,
                                    const FaultSetting& setting) {
  std::vector<PlannedRun> runs;
  for (const Moment& moment : moments) {
    if (moment.is_after || moment.request->purpose != Purpose::write) continue;
    if (category == FaultCategory::error_response) add_late_error(runs, moment, setting);
    if (category == FaultCategory::pause) add_takeovers(runs, moment, setting);
  }
  return runs;
}

}  // namespace faultline::harness
