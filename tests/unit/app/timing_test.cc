// Tests the plan of takeovers, the verdict after a truncation, and the warning after SIGTERM.
#include "app/plan/timing_runs.h"
#include "app/servers/kafka/unclean_election.h"
#include "catch2.h"
#include "traces.h"

namespace faultline::harness {
namespace {

AppTrace trace_that_writes(const Program& program, const std::vector<std::size_t>& inputs) {
  std::vector<WrittenRecord> written;
  for (const std::size_t input : inputs) written.push_back({"out", "", id_of_input(input)});
  return trace_with(program, written);
}

}  // namespace

TEST_CASE("timing: of several instances, one is paused before each statement that names an input") {
  Program program = program_with();
  AppTrace baseline = trace_with(program, {});
  const Expectation expectation = expectation_of(program, baseline);
  const Moment write{&request_kinds::sql_write, false, "db-0"};
  baseline.calls.emplace_back();
  for (const RequestContext& context : {RequestContext{.path = "lock | a", .inputs = {1}},
                                        {.path = "lock | b", .inputs = {2}},
                                        {.path = "insert | lock", .inputs = {2}},
                                        {.path = "heartbeat | insert"}})
    baseline.add_moment(write.probe(), write.server, {.at = Time(1s), .context = context});
  const Scenario scenario;
  const FaultSetting setting{scenario, program, baseline, expectation};
  CHECK(timing_runs(FaultCategory::pause, {&write, 1}, setting).empty());

  program.count = 2;
  const std::vector<PlannedRun> runs = timing_runs(FaultCategory::pause, {&write, 1}, setting);
  REQUIRE(runs.size() == 2);
  CHECK(runs[0].faults.front().release_when == "takeover");
}

TEST_CASE("timing: a record is truncated if its offset is reused or lies beyond the log") {
  std::vector<FedRecord> input;
  for (const std::int64_t offset : {0, 1, 2, 1}) input.push_back({{"in-0", offset}, ""});
  for (const std::int64_t offset : {0, 1}) input.push_back({{"in-1", offset}, ""});

  CHECK(truncated_among(input, {}) == std::vector<std::size_t>{2, 1});
  CHECK(truncated_among(input, {{"in-0", 2}, {"in-1", 1}}) == std::vector<std::size_t>{5, 2, 1});
}

TEST_CASE("timing: only the output of a truncated record may be missing") {
  const Program program = program_with();
  const AppTrace baseline = trace_that_writes(program, {0, 1, 2, 3, 4, 5});
  const Expectation expectation = expectation_of(program, baseline);
  AppTrace trace = trace_that_writes(program, {0, 1, 2, 4, 5});

  trace.disturbance.truncated = {2, 3};
  CHECK(verdict_on(trace, expectation).outcome == AppOutcome::held);
  CHECK(verdict_on(trace, expectation).difference.count(Excuse::truncated) == 1);
  trace.disturbance.truncated = {2};
  CHECK(verdict_on(trace, expectation).outcome == AppOutcome::broken);
}

TEST_CASE("timing: duplicates cause a warning only in the run or turn of a mere SIGTERM") {
  const Program program = program_with();
  const AppTrace baseline = trace_that_writes(program, {0, 1, 2, 3, 4, 5});
  const Expectation expectation = expectation_of(program, baseline);
  AppTrace trace = trace_that_writes(program, {0, 1, 2, 2, 3, 4, 5});
  const auto warnings = [&] { return verdict_on(trace, expectation).warnings; };
  trace.starts[0].terminated = Time(15s);
  CHECK(warnings().empty());
  trace.mere_stops = {0};
  CHECK(warnings() == std::vector{Warning::stop_duplicates});

  for (const Time from : {Time(0s), Time(10s)})
    trace.turns.push_back(
        {.end = TurnTrace::End::caught_up, .period = {from, from + 10s}, .duplicated = 1});
  CHECK(warnings().empty());
  trace.turns[0].duplicated = 0;
  CHECK(warnings() == std::vector{Warning::stop_duplicates});
  CHECK(warnings_during(trace, trace.turns[0].period).empty());
}

}  // namespace faultline::harness
