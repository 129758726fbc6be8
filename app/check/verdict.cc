#include "app/check/verdict.h"

#include <algorithm>

#include "app/check/disturbance.h"
#include "app/check/progress.h"
#include "app/trace/trace_view.h"
#include "base/check.h"

namespace faultline::harness {
namespace {

// Broken connections in a pool could explain fewer consecutive failures.
constexpr std::size_t failed_requests_of_stall = 4;
constexpr Duration failing_time_of_stall = 1min;

bool fails_each_request(TraceView<const RunTrace, const ProgressTrace, const InputTrace> trace) {
  return trace.inputs().requests.failed_in_row >= failed_requests_of_stall &&
         trace.inputs().input_ended.value_or(trace.run().ended) - trace.progress().last_progress >=
             failing_time_of_stall;
}

/// Returns whether a long standstill lasted only as long as the faults. Then the program has waited
/// for a broker that it did not need, or a timer of its own has fired just then. The search tells
/// the two apart with a second run, in which the broker returns later.
bool has_waited_for_healing(TraceView<const RunTrace, const ProgressTrace> trace,
                            const Expectation& expectation) {
  const Standstill& longest = trace.progress().longest_standstill;
  return longest.length >= expectation.limits.stall && longest.ended && trace.run().healed &&
         *longest.ended + healing_delay >= *trace.run().healed &&
         trace.run().skipped.between(*trace.run().healed, *longest.ended) <= recovery_time;
}

/// A client may have fetched all input of a program that commits nothing. Then only the output
/// shows that the program has not got past a bad record.
bool has_input_left(const TracedApp& application) {
  const auto& [trace, expectation] = application;
  return !has_consumed_input(trace, expectation) ||
         (!expectation.acknowledges_all() && has_no_output_after_bad_input(trace));
}

/// A restart would deliver the unacknowledged input again, so its output is late and not lost. The
/// output of acknowledged input may still come too, unless the program has had the settle time.
void excuse_late_records(const InputTrace& trace, bool has_settled, checkers::Guarantee guarantee,
                         Difference& difference) {
  std::set<std::size_t> acknowledged;
  for (const FedRecord& record : trace.input) {
    if (record.is_acknowledged) acknowledged.insert(record.inputs.begin(), record.inputs.end());
  }

  for (Mismatch& one : difference.mismatches) {
    const bool is_last_value = guarantee == checkers::Guarantee::last_value;
    if (one.excuse || !(one.expected || is_last_value)) continue;
    const std::vector<std::size_t>& inputs = one.record().inputs;
    if (is_last_value || inputs.empty() || !acknowledged.contains(inputs.back())) {
      one.excuse = Excuse::late;
    } else if (!has_settled) {
      one.excuse = Excuse::untraced;
    }
  }
}

std::vector<Warning> warnings_in(const AppTrace& trace, const Expectation& expectation,
                                 const AppVerdict& verdict) {
  // The other warnings would be expected reactions to a disturbance.
  if (verdict.is_blocked) return {Warning::blocked};
  if (trace.disturbance.is_any()) return {};

  const bool has_stopped_commits = expectation.acknowledges_all() && !verdict.is_stuck &&
                                   !has_consumed_input(trace, expectation) &&
                                   (!trace.client.awaits_redelivery || verdict.has_settled);
  const bool lacks_confirmations =
      !expectation.is_endless && !verdict.is_stuck && !unconfirmed_ids(trace, expectation).empty();
  // A producer without input begins anew after each start.
  const bool has_stop_duplicates =
      trace.turns.empty() && !trace.mere_stops.empty() && expectation.has_input &&
      expectation.program.guarantee == checkers::Guarantee::at_least_once &&
      verdict.difference.duplicates() > 0;
  const std::pair<Warning, bool> signs[] = {
      {Warning::standstill,
       !verdict.is_stall && trace.longest_standstill.length >= expectation.limits.standstill},
      {Warning::stopped_commits, has_stopped_commits},
      {Warning::stop_duplicates, has_stop_duplicates},
      {Warning::failed_sends, lacks_confirmations && trace.client.abandoned_sends.empty()},
      {Warning::aborted_input, !expectation.output_from_aborted.empty()}};

  std::vector<Warning> warnings = warnings_during(trace, {});
  for (const auto& [warning, is_shown] : signs) {
    if (is_shown) warnings.push_back(warning);
  }
  std::ranges::sort(warnings);
  return warnings;
}

}  // namespace

AppVerdict check(std::span<const TracedApp> applications, std::size_t index) {
  const AppTrace& trace = applications[index].trace;
  const Expectation& expectation = applications[index].expectation;
  const Program& program = expectation.program;
  ENSURE(!expectation.is_baseline() && trace.output.size() == trace.output_times.size());

  AppVerdict verdict;
  verdict.failed = failed_inputs_of(applications, index);
  verdict.difference = difference_of(trace, expectation, verdict.failed);
  verdict.has_settled = has_settled(trace, expectation, trace.ended);
  const std::size_t mismatches = verdict.difference.mismatches.size();
  const std::optional<Pending> left =
      pending(trace, expectation, has_all_output(applications, index), trace.ended);
  verdict.is_stuck = (left && left->is_stall()) || fails_each_request(trace);
  if (trace.disturbance.is_any()) {
    const auto waits = [&](std::size_t upstream) { return has_input_left(applications[upstream]); };
    verdict.is_stuck =
        verdict.is_stuck || !has_consumed_input(trace, expectation) ||
        (verdict.difference.has_failure() && std::ranges::any_of(expectation.upstream, waits));
    verdict.is_blocked = verdict.is_stuck && !trace.client.is_stopped_by_library;
  }
  verdict.is_stall = !trace.client.is_stopped_by_library && !trace.disturbance.is_any() &&
                     (verdict.is_stuck || has_waited_for_healing(trace, expectation));
  if (verdict.is_stuck)
    excuse_late_records(trace, verdict.has_settled, program.guarantee, verdict.difference);

  verdict.doubts = verdict.difference.doubts();
  if (verdict.is_stuck && trace.client.is_stopped_by_library)
    verdict.doubts.emplace(Excuse::stopped_by_library, trace.client.library_bug);
  if (!expectation.output_from_aborted.empty()) verdict.doubts.emplace(Excuse::aborted_input, "");
  verdict.warnings = warnings_in(trace, expectation, verdict);

  const bool is_broken =
      verdict.is_stall || verdict.difference.has_failure() ||
      std::ranges::any_of(trace.assertions,
                          [](const auto& one) { return one.second.has_failed; }) ||
      std::ranges::any_of(verdict.warnings, [&](Warning one) { return is_failure(program, one); });
  if (!verdict.doubts.empty()) verdict.outcome = AppOutcome::inconclusive;
  if (is_broken) verdict.outcome = AppOutcome::broken;

  // No mismatch is dropped, and "held" means that each has an excuse which is no doubt. A late
  // record is one only behind a blocked input.
  ENSURE(verdict.difference.mismatches.size() == mismatches);
  ENSURE(verdict.outcome != AppOutcome::held || verdict.difference.is_clean());
  ENSURE(verdict.outcome != AppOutcome::held || verdict.difference.count(Excuse::late) == 0 ||
         verdict.is_blocked);
  return verdict;
}

bool is_failure(const Program& program, Warning warning) {
  const bool breaks_guarantee =
      warning == Warning::aborted_input && program.guarantee != checkers::Guarantee::at_least_once;
  return breaks_guarantee || std::ranges::count(program.fail_on, warning) > 0;
}

std::vector<Warning> warnings_during(
    TraceView<const RunTrace, const ProcessTrace, const WireTrace> trace, Period period) {
  const auto is_within = [&](Time time) { return period.contains(time); };
  const auto has_crashed = [&](const ProgramStart& start) {
    return start.has_crashed() && is_within(start.ended.value_or(start.began));
  };

  std::vector<Warning> warnings;
  if (std::ranges::any_of(trace.processes().starts, has_crashed))
    warnings.push_back(Warning::crash);
  if (std::ranges::any_of(trace.wire().client.rewinds, is_within))
    warnings.push_back(Warning::rewind);
  if (first_hung_start(trace, period) != nullptr) warnings.push_back(Warning::hang);
  if (std::ranges::any_of(trace.wire().client.abandoned_sends, is_within))
    warnings.push_back(Warning::failed_sends);
  if (first_duplicating_stop(trace, period) != nullptr)
    warnings.push_back(Warning::stop_duplicates);
  return warnings;
}

const ProgramStart* first_hung_start(TraceView<const RunTrace, const ProcessTrace> trace,
                                     Period period) {
  const auto hung = std::ranges::find_if(trace.processes().starts, [&](const ProgramStart& start) {
    return start.has_hung && period.contains(*start.terminated) &&
           !trace.run().disrupted_stops.contains(*start.terminated);
  });
  return hung == trace.processes().starts.end() ? nullptr : &*hung;
}

const ProgramStart* first_duplicating_stop(TraceView<const RunTrace, const ProcessTrace> trace,
                                           Period period) {
  std::size_t earlier = 0;
  for (const TurnTrace& turn : trace.run().turns) {
    const bool has_more = turn.end == TurnTrace::End::caught_up && turn.duplicated > earlier;
    earlier = std::max(earlier, turn.duplicated);
    for (const std::size_t index : trace.processes().mere_stops) {
      const Time stopped = trace.processes().starts[index].terminated.value_or(no_deadline);
      if (has_more && turn.period.contains(stopped) && period.contains(stopped))
        return &trace.processes().starts[index];
    }
  }
  return nullptr;
}

std::set<std::string> unconfirmed_ids(const ProcessTrace& trace, const Expectation& expectation) {
  std::set<std::string> ids = expectation.confirmed;
  for (const auto& [start, id] : trace.confirmed) ids.erase(id);
  return ids;
}

}  // namespace faultline::harness
