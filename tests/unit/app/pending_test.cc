// Tests when a run is over, and when the clocks of a program may jump.
#include <rapidcheck.h>

#include "app/check/progress.h"
#include "app/check/time_skip.h"
#include "catch2.h"
#include "traces.h"

namespace faultline::harness {
namespace {

using checkers::Guarantee;
using enum Pending::Reason;

Expectation expecting(Guarantee guarantee) {
  const Program program = program_with(guarantee);
  return expectation_of(program, trace_with(program, {{"out", "", "id0000"}}));
}

}  // namespace

TEST_CASE("pending: each reason, and how long it is waited for") {
  struct Case {
    const char* situation;
    Guarantee guarantee;
    bool has_all_output;
    std::function<void(AppTrace&, Expectation&)> change;
    std::optional<Pending::Reason> reason;
    Duration wait{};  // After the last progress.
  };
  const auto nothing = [](AppTrace&, Expectation&) {};
  const auto uncommitted = [](AppTrace& trace, Expectation&) { trace.progress.acknowledged = 0; };
  const Guarantee once = Guarantee::exactly_once;
  const Guarantee any = Guarantee::at_least_once;

  const Case cases[] = {
      {"all is there", any, true, nothing, std::nullopt},
      {"it has exited for good", any, false,
       [](AppTrace& trace, Expectation&) { trace.has_finished = true; }, std::nullopt},
      {"a committed record may come from a retry topic", any, false, nothing, output_missing, 2h},
      {"the user has chosen the time", any, false,
       [](AppTrace&, Expectation& one) { one.limits.settle = 20min; }, output_missing, 20min},
      {"it holds its input, and is too busy for a skip", any, false, uncommitted, input_unprocessed,
       331s},
      {"only the last commit is missing", any, true, uncommitted, commit_missing, 331s},
      {"a copy may follow", once, true, nothing, surplus_possible, 2s},
      {"a retry may follow", once, true,
       [](AppTrace& trace, Expectation&) { trace.client.may_send_again = true; }, surplus_possible,
       70s},
      {"this run waits for a sweeper", once, true,
       [](AppTrace&, Expectation& one) { one.program.settle_always = true; }, surplus_possible, 2h},
      {"a transaction is open", any, true,
       [](AppTrace& trace, Expectation&) { trace.output_read_until = Time(); }, output_unread,
       331s},
  };

  for (const Case& one : cases) {
    INFO(one.situation);
    Expectation expectation = expecting(one.guarantee);
    AppTrace trace = trace_with(expectation.program, {});
    one.change(trace, expectation);

    const std::optional<Pending> left = pending(trace, expectation, one.has_all_output, Time(2s));
    REQUIRE(left.has_value() == one.reason.has_value());
    if (!left) continue;
    CHECK(left->reason == one.reason);
    CHECK(left->until - trace.last_progress == one.wait);
  }
}

TEST_CASE("pending: an idle program with input left gets the settle time on its own clock") {
  const Expectation expectation = expecting(Guarantee::at_least_once);
  AppTrace trace = trace_with(expectation.program, {});
  trace.progress.acknowledged = 0;

  Time now = Time(1min);
  for (; now < pending(trace, expectation, false, now)->until; now += 100ms)
    trace.skipped.add(now, 1s);
  CHECK(std::chrono::floor<std::chrono::minutes>(trace.skipped.between(Time(1s), now)) == 2h);
  CHECK(has_settled(trace, expectation, now));
}

TEST_CASE(
    "time skip: no step reaches a timeout, or comes before the brokers' timers have run out") {
  CHECK(rc::check("for any timeouts and any idle time", [] {
    const auto seconds = [](int least, int most) {
      return *rc::gen::inRange(least, most) * Duration(1s);
    };
    const Expectation expectation = expecting(Guarantee::at_least_once);
    AppTrace trace = trace_with(expectation.program, {});
    ClientTimeouts timeouts{seconds(1, 100), seconds(1, 600), seconds(0, 600), {}, true};
    timeouts.shortest = std::min({timeouts.session, timeouts.rebalance, seconds(1, 100)});
    trace.client.timeouts = timeouts;
    const Time killed = Time(seconds(0, 100));
    trace.starts.front().ended = killed;

    const Time now = Time(seconds(100, 1000));
    const Duration step = skip_step(trace, expectation, now);
    RC_ASSERT(step < timeouts.shortest);
    if (now - killed <= std::max(timeouts.session, timeouts.transaction))
      RC_ASSERT(step == Duration{});
    if (now - killed > 15min) RC_ASSERT(step > Duration{});
  }));
}

TEST_CASE("pending: a commit may take as long as the last one of the baseline") {
  AppTrace baseline = trace_with(program_with(), {});
  baseline.input.back().first_acknowledged = Time(4min);
  CHECK(wait_limits_for(program_with(), &baseline).commit > 4min);
}

TEST_CASE("progress: a write counts although its commit waits, and a heartbeat does not") {
  const Expectation expectation = expecting(Guarantee::at_least_once);
  AppTrace trace = trace_with(expectation.program, {});
  trace.progress.acknowledged = 0;
  ProgressMonitor monitor(trace, expectation);
  monitor.tick(Time(1s), true, false);

  Time now = Time(1s);
  for (const std::vector<std::size_t>& inputs : {std::vector<std::size_t>{0}, {1}, {1}, {}}) {
    now += 10s;
    trace.calls.push_back({.kind = &request_kinds::sql_write,
                           .data = std::to_string(trace.calls.size()),
                           .inputs = inputs,
                           .responded = now,
                           .has_changed_data = true});
    monitor.tick(now, true, false);
  }
  CHECK(trace.last_progress == Time(21s));
}

}  // namespace faultline::harness
