#include "app/check/catch_up.h"

#include <algorithm>

#include "app/check/verdict.h"
#include "base/check.h"

namespace faultline::harness {
namespace {

// Each turn waits for the program's timers, and no time can be skipped while input is to come.
constexpr Duration own_wait_in_turns_max = 15s;

}  // namespace

Expectation expect_until(const Expectation& whole, std::size_t turn) {
  ENSURE(turn < whole.turns.size());
  Expectation part = whole;
  part.program.settle_always = false;
  if (!whole.is_baseline()) part.records = whole.turn_records.at(turn);
  part.turn_records.clear();
  return part;
}

CatchUp catch_up_of(const AppTrace& trace, const Expectation& expectation, Time now) {
  using State = CatchUp::State;
  if (trace.longest_standstill.length >= expectation.limits.standstill) return {State::failed};
  if (!trace.progress.is_acknowledged()) return {};
  if (expectation.is_baseline()) {
    const Time last = std::max(trace.last_output(), trace.last_progress);
    return {now < last + expectation.limits.surplus ? State::watching : State::done};
  }

  const TracedApp applications[] = {{trace, expectation}};
  if (!has_all_output(applications, 0)) return {};
  if (pending_surplus(trace, expectation, now)) return {State::watching};

  const FailedInputs failed = failed_inputs_of(applications, 0);
  const Difference difference = difference_of(trace, expectation, failed);
  return {difference.is_clean() ? State::done : State::failed, difference.duplicates(),
          failed.dead_letters};
}

std::string_view obstacle_to_turns(const Baseline& baseline) {
  const auto& [trace, expectation] = baseline;
  if (!expectation.acknowledges_all() || trace.commits.empty())
    return "it does not commit all its input";
  if (expectation.exits) return "it exits by itself";
  if (expectation.limits.silent_work > own_wait_in_turns_max)
    return "it takes more than 15 s to finish a record";
  return {};
}

std::string_view difference_in_turns(const AppTrace& trace, const Expectation& expectation) {
  const auto ends = std::ranges::count(trace.turns, TurnTrace::End::caught_up, &TurnTrace::end);
  if (ends != std::ssize(expectation.turns)) return "it then waits for further input";
  if (!warnings_during(trace, {}).empty()) return "it then causes a warning without any fault";

  return difference_of(trace, expectation, {}).is_clean() ? "" : "it then has other output";
}

Duration longest_time_of_turns(const Expectation& expectation, std::int64_t turns) {
  const WaitLimits& limits = expectation.limits;
  const Duration of_turn =
      expectation.timing.period + 3 * limits.standstill + limits.retry + limits.stall;
  return std::chrono::ceil<std::chrono::seconds>(of_turn * turns);
}

}  // namespace faultline::harness
