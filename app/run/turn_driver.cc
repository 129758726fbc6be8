#include "app/run/turn_driver.h"

#include <fmt/format.h>

#include <algorithm>

#include "app/check/catch_up.h"
#include "base/check.h"

namespace faultline::harness {
namespace {

using End = TurnTrace::End;

constexpr Duration turn_poll_min = 20ms;
constexpr Duration turn_poll_max = 1s;
// A fault waits for its request by then, or has changed the next burst.
constexpr Duration arming_time = 1ms;
// Records also arrive during a fault that is over in an instant, because the program reacts longer.
constexpr Duration fault_time_min = 300ms;
constexpr Duration pause_between_parts = 200ms;

}  // namespace

Result<InputStep> TurnDriver::next_step() {
  is_feeder_idle_ = true;
  TRY(has_step_.wait_until([this] { return !steps_.empty(); }));
  is_feeder_idle_ = false;

  const InputStep step = steps_.front();
  steps_.pop_front();
  return step;
}

void TurnDriver::feed(std::size_t end, bool is_burst) {
  steps_.push_back({.end = end, .is_burst = is_burst});
  has_step_.notify_all();
}

/// Returns whether the condition has come true. The longer it takes, the less often it is checked.
bool TurnDriver::wait_until(const std::function<bool()>& condition, Duration limit) {
  Run& run = context_.run;
  const Time began = now();
  const Time deadline = std::min(after(began, limit), run.began() + run.scenario.duration);
  while (!hooks_.has_failed() && now() < deadline) {
    if (condition()) return true;
    const Duration step = std::clamp((now() - began) / 8, turn_poll_min, turn_poll_max);
    run.world.run_until(std::max(now(), std::min(now() + step, deadline)));
  }
  return false;
}

void TurnDriver::pause_until(Time time) {
  wait_until([] { return false; }, time - now());
}

bool TurnDriver::has_consumed() {
  if (!is_feeder_idle_ || !steps_.empty()) return false;
  hooks_.update_trace();
  return trace_.run().progress.is_acknowledged();
}

void TurnDriver::drive() {
  const std::vector<TurnInput>& inputs = expectation_.turns;
  std::vector<Faults> faults(inputs.size());
  std::size_t count = expectation_.is_baseline() ? inputs.size() : 0;
  for (const FaultSpec& fault : context_.run.scenario.faults) {
    const auto turn = static_cast<std::size_t>(fault.turn);
    if (turn >= inputs.size()) {
      trace_.problems().failure = Error(
          Errc::invalid_argument, fmt::format("a fault has turn {}, and the input suffices for {}",
                                              turn, inputs.size() - 1));
      return;
    }
    faults[turn].push_back(&fault);
    count = std::max(count, turn + 1);
  }

  wait_until([this] { return is_feeder_idle_; }, Duration::max());
  for (bool goes_on = true; goes_on && trace_.run().turns.size() < count;) {
    TurnTrace turn = take_turn(trace_.run().turns.size(), faults[trace_.run().turns.size()]);
    turn.period.to = now();
    turn.longest_backlog_time = std::exchange(trace_.progress().longest_backlog_time, {});
    goes_on = turn.end == End::caught_up || turn.end == End::missed;
    trace_.run().turns.push_back(std::move(turn));
  }
  context_.faults_overcome = 0;

  // No burst is larger than in the baseline.
  for (std::size_t next = std::max<std::size_t>(trace_.run().turns.size(), 1) - 1;
       next < inputs.size(); ++next) {
    feed(inputs[next].end, false);
    pause_until(now() + pause_between_parts);
  }
  feed(SIZE_MAX, false);
}

TurnTrace TurnDriver::take_turn(std::size_t number, const Faults& faults) {
  Run& run = context_.run;
  const TurnInput& input = expectation_.turns[number];
  const bool is_checked = !faults.empty() || expectation_.is_baseline();
  ENSURE(steps_.empty() && trace_.run().progress.is_acknowledged());

  const std::uint64_t begun_before = context_.faults_overcome = run.faults_begun();
  TurnTrace turn{.period = {now()}};
  if (is_checked && number > 0) await_commit_timer();
  instances_.forget_faults();
  trace_.wire().retries = {};
  turn.armed = now();
  if (!faults.empty()) run.begin_turn(static_cast<std::int64_t>(number));
  pause_until(now() + arming_time);

  feed(input.burst_end, true);
  const bool has_hit = await_hit(faults, begun_before);
  turn.burst_ended = now();
  if (has_hit && std::ranges::any_of(faults, [](auto* one) { return is_disturbance(*one); })) {
    turn.end = End::disturbed;
    return turn;
  }

  if (!outlast(has_hit ? faults : Faults(), input)) return turn;
  feed(input.end, false);
  const bool has_caught_up =
      is_checked ? await_catch_up(number, turn)
                 : wait_until([this] { return has_consumed(); }, expectation_.limits.standstill);
  const bool has_all_hit =
      run.faults_begun() - begun_before >= faults.size() && has_applied(faults);
  if (has_caught_up) turn.end = has_all_hit ? End::caught_up : End::missed;
  return turn;
}

// A program that commits on a timer is at risk only if the timer fires while it works.
void TurnDriver::await_commit_timer() {
  const InputTiming& timing = trace_.inputs().timing;
  if (!timing.commit_lead || trace_.wire().commits.empty()) return;
  pause_until(before_next_tick(trace_.wire().commits.back().sent, timing.period,
                               *timing.commit_lead + arming_time, now()));
}

bool TurnDriver::has_applied(const Faults& faults) const {
  return std::ranges::none_of(faults, [this](const FaultSpec* one) {
    return trace_.problems().idle_faults.contains(one->id);
  });
}

/// Waits until a fault has hit, or the program is done with the burst.
bool TurnDriver::await_hit(const Faults& faults, std::uint64_t begun_before) {
  const auto has_hit = [&] {
    return context_.run.faults_begun() > begun_before && has_applied(faults);
  };
  // Output may follow the commit, and a fault may wait for a request that a timer sends.
  const WaitLimits& limits = expectation_.limits;
  const Duration after_commit = limits.silent_work + (faults.empty() ? Duration{} : limits.surplus);
  Time done_at = no_deadline;
  const auto is_done = [&] {
    if (done_at == no_deadline && has_consumed()) done_at = now() + after_commit;
    return now() >= done_at;
  };
  wait_until([&] { return has_hit() || is_done(); }, limits.standstill);
  return has_hit();
}

/// Writes the records that come during the faults. Returns: whether all servers have recovered.
bool TurnDriver::outlast(const Faults& faults, const TurnInput& input) {
  Duration length = faults.empty() ? Duration{} : fault_time_min;
  for (const FaultSpec* fault : faults) length = std::max(length, length_of(*fault));

  const Time began = now();
  const auto parts = static_cast<std::int64_t>(input.fault_end - input.burst_end) + 1;
  for (std::int64_t part = 1; part < parts; ++part) {
    pause_until(began + length * part / parts);
    feed(input.burst_end + static_cast<std::size_t>(part), false);
  }
  pause_until(began + length);

  context_.run.end_faults();
  instances_.heal();
  const auto has_recovered = [this] {
    return hooks_.has_recovered() && !instances_.delays_message() &&
           !instances_.is_any_stopping() && !instances_.is_any_kept_down();
  };
  return wait_until(has_recovered, expectation_.limits.standstill);
}

bool TurnDriver::await_catch_up(std::size_t number, TurnTrace& turn) {
  const Expectation part = expect_until(expectation_, number);
  CatchUp found;
  const auto has_reached = [&](CatchUp::State state) {
    if (!has_consumed()) return false;
    output_.poll_queries(/*has_consumed=*/true);
    found = catch_up_of(trace_.all(), part, now());
    if (found.state >= CatchUp::State::done && output_.refresh())
      found = catch_up_of(trace_.all(), part, now());
    // The query has taken some time, in which input may have been sent back.
    if (!has_consumed()) found = {};
    return found.state >= state;
  };

  trace_.run().is_catching_up = true;
  const WaitLimits& limits = part.limits;
  wait_until([&] { return has_reached(CatchUp::State::watching); }, limits.standstill);
  if (found.state == CatchUp::State::watching)
    wait_until([&] { return has_reached(CatchUp::State::done); }, limits.retry + limits.stall);
  trace_.run().is_catching_up = false;

  turn.duplicated = found.duplicated;
  turn.dead_letters = found.dead_letters;
  if (expectation_.is_baseline()) turn.output = trace_.outputs().output;
  return found.state == CatchUp::State::done && !trace_.outputs().unreadable_output;
}

}  // namespace faultline::harness
