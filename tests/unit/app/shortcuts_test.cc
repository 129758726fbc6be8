// Tests the rules that keep batches and coalesced timers from changing a verdict.
#include <rapidcheck.h>

#include "app/check/catch_up.h"
#include "app/check/coalescing.h"
#include "app/search/sequels.h"
#include "app/search/worker.h"
#include "app/system.h"
#include "catch2.h"
#include "harness/faults/topology.h"
#include "traces.h"

namespace faultline::harness {
namespace {

using checkers::Guarantee;
using End = TurnTrace::End;

template <class Number>
Number any_below(Number end) {
  return *rc::gen::resize(100, rc::gen::inRange<Number>(0, end));
}

WrittenRecord billed(std::size_t input, std::string_view suffix = "") {
  return {"out", "key-" + std::to_string(input), id_of_input(input) + std::string(suffix)};
}

/// The first of two turns ends after three records.
CatchUp::State state_in_first_turn(
    Guarantee guarantee, const std::vector<WrittenRecord>& written,
    const std::function<void(AppTrace&)>& change = [](AppTrace&) {}) {
  const Program program = program_with(guarantee);
  const AppTrace first_turn = trace_with(program, {billed(0), billed(1), billed(2)});
  const AppTrace all = trace_with(program, {billed(0), billed(1), billed(2), billed(3)});
  Expectation whole = expectation_of(program, all);
  whole.turns.resize(2);
  whole.turn_records = {first_turn.output, all.output};

  AppTrace trace = trace_with(program, written);
  change(trace);
  return catch_up_of(trace, expect_until(whole, 0), Time(10s)).state;
}

/// A program that posts to a server once in each of five turns, and a plan without runs.
struct InTurns {
  InTurns() {
    programs_of(scenario) = {program};
    for (std::uint64_t turn = 0; turn < 5; ++turn) {
      const Time began(turn * 10s);
      baseline.turns.push_back({End::caught_up, {began, began + 10s}, began, began + 5s});
      baseline.add_moment(request_kinds::http_write.after, "pay-0",
                          {.at = began + 1s, .occurrence = turn});
    }
  }

  PlannedRun& add(FaultKind kind = FaultKind::lost_response) {
    const FaultMaker make({&request_kinds::http_write, true, "pay-0"});
    return plan.runs.emplace_back(run_at(FaultCategory::lost_response, {make.fault(kind, actor)},
                                         {1s, 1s, RequestPath{"pay-0", ""}}));
  }

  Program program = program_with();
  AppTrace baseline = trace_with(program, {});
  Expectation expectation = expectation_of(program, baseline);
  Scenario scenario{application_system()};

  FaultPlan plan{{{scenario, program, baseline, expectation}}, {FaultCategory::kill}, {}};
};

/// Makes a batch of three runs against a program that is only a set of rules.
struct FakeSearch : InTurns {
  struct Made {
    std::set<std::uint64_t> runs;  // Their numbers.
    bool is_coalesced = false;
  };

  FakeSearch() {
    for (const Duration mark : {0s, 1s, 2s}) add().faults.front().delay = {{mark, mark}};
  }

  CheckedRun run(const Scenario& made_of) {
    Made& now = made.emplace_back();
    now.is_coalesced = programs_of(made_of).front().coalesce_timers;
    CheckedRun checked{{.has_settled = true, .took_shortcut = now.is_coalesced}, {}};
    for (const FaultSpec& fault : made_of.faults) {
      const auto number = static_cast<std::uint64_t>(fault.delay->low / 1s);
      now.runs.insert(number);
      checked.whole.injected[fault.id] = 1;
      if (fault.turn == 0) continue;

      checked.turns.resize(static_cast<std::size_t>(fault.turn) + 1);
      checked.turns.back() = {
          ends.contains(number) ? ends.at(number) : End::caught_up,
          {.injected = {{fault.id, 1}}, .took_shortcut = true, .was_batched = true},
          cut_off == number && fault != made_of.faults.back(),
          RequestPath{strays == number ? "mail-0" : "pay-0", ""}};
      if (crashes == number) checked.turns.back().result.warnings = {Warning::crash};
      if (checked.turns.back().end == End::behind) break;
    }
    if (fails(now)) {
      checked.whole.severity = RunResult::Outcome::safety;
      checked.whole.findings = {{"output-lost", "1 record is lost"}};
      checked.whole.findings.front().ids = {
          {.rule = "output-lost", .mistake = now.runs.size() > 1 ? "together" : "alone"}};
    }
    return checked;
  }

  void search() {
    make_runs(
        {{{0, 1}, {1, 2}, {2, 3}}}, plan.runs, plan,
        {.coalesces_timers = true,
         .run = [this](const Scenario& one, std::uint64_t, std::uint64_t) { return run(one); },
         .repeat = {},
         .send =
             [this](const WorkerMessage& message) {
               results[message.number] = message.results.back();
               if (!message.is_final) ++unconfirmed;
             },
         .known = known});
  }

  std::function<bool(const Made&)> fails = [](const Made&) { return false; };
  std::map<std::uint64_t, End> ends;
  KnownFailures known;
  // In its turn, the run with that number is cut off, hits another server, or causes a crash.
  std::optional<std::uint64_t> cut_off;
  std::optional<std::uint64_t> strays;
  std::optional<std::uint64_t> crashes;

  std::vector<Made> made;
  std::map<std::uint64_t, AppRunResult> results;
  std::size_t unconfirmed = 0;
};

}  // namespace

TEST_CASE("turns: each has a burst, and then a record for each queue") {
  CHECK(rc::check("for any input", [] {
    const std::size_t queue_count = 1 + any_below<std::size_t>(6);
    std::vector<std::string> queues(any_below<std::size_t>(400));
    for (std::string& queue : queues) queue = std::to_string(any_below(queue_count));
    const std::set<std::string> all(queues.begin(), queues.end());

    std::size_t begin = 0;
    for (const auto& [burst_end, fault_end, end] : cut_into_turns(queues)) {
      RC_ASSERT(begin == 0 || (burst_end >= begin + 8 && fault_end > burst_end));
      RC_ASSERT(fault_end < end && end < queues.size());
      const auto after = std::span(queues).first(end).subspan(fault_end);
      RC_ASSERT(std::set(after.begin(), after.end()) == all || after.size() == 10u);
      begin = end;
    }
  }));
}

TEST_CASE("turns: the next fault waits for all that a later fault or later input could repair") {
  using enum CatchUp::State;
  const std::vector<WrittenRecord> right{billed(0), billed(1), billed(2)};
  CHECK(state_in_first_turn(Guarantee::at_least_once, right) == done);
  CHECK(state_in_first_turn(Guarantee::at_least_once, {billed(0), billed(2)}) == waiting);
  CHECK(state_in_first_turn(Guarantee::at_least_once, right,
                            [](AppTrace& trace) { --trace.progress.acknowledged; }) == waiting);
  CHECK(state_in_first_turn(Guarantee::last_value, {billed(0), billed(1, "x"), billed(2)}) ==
        waiting);
  CHECK(state_in_first_turn(Guarantee::at_least_once, right, [](AppTrace& trace) {
          trace.longest_standstill.length = 1h;
        }) == failed);
}

TEST_CASE("turns: a forbidden duplicate ends the batch, and a retry is waited for") {
  using enum CatchUp::State;
  const std::vector<WrittenRecord> twice{billed(0), billed(1), billed(1), billed(2)};
  CHECK(state_in_first_turn(Guarantee::at_least_once, twice) == done);
  CHECK(state_in_first_turn(Guarantee::exactly_once, twice) == failed);
  CHECK(state_in_first_turn(Guarantee::exactly_once, {billed(0), billed(1), billed(2)},
                            [](AppTrace& trace) { trace.client.may_send_again = true; }) ==
        watching);
}

TEST_CASE("coalescing: a rest is a small part of the silence, and of each timeout") {
  CHECK(rc::check("for any program", [] {
    const Program program = program_with();
    AppTrace trace = trace_with(program, {});
    Expectation expectation = expectation_of(program, trace);
    const Duration timeout = trace.client.timeouts.shortest = any_below(20'000) * 1ms;
    const Duration work = expectation.limits.silent_work = any_below(5'000) * 1ms;
    const Duration silence = any_below(40'000) * 1ms;

    const Duration rest = timer_rest(trace, expectation, Time(1h), Time(1h) + silence);
    RC_ASSERT(rest == Duration{} || (rest * 8 <= silence - work && rest * 4 <= timeout));
    RC_ASSERT(rest == rest_max || silence < 22s || timeout < 10s);

    trace.starts.back().terminated = Time(1s);
    RC_ASSERT(timer_rest(trace, expectation, Time(1h), Time(1h) + silence) == Duration{});
  }));
}

TEST_CASE("coalescing: no quick retry of a write is late, however many there are") {
  CHECK(rc::check("for any pace", [] {
    const Program program = program_with();
    AppTrace trace = trace_with(program, {});
    const Expectation expectation = expectation_of(program, trace);
    const Duration interval = 50ms + any_below(4'900) * 1ms;

    Time now(1h);
    for (int attempt = any_below(3'000) + 2; attempt > 0; --attempt)
      trace.retries.add_attempt(now += interval);
    RC_ASSERT(timer_rest(trace, expectation, Time(1h), now + 2 * interval) == Duration{});
    trace.retries.end_attempts();
    RC_ASSERT(timer_rest(trace, expectation, Time(1h), now + 1min) > Duration{});
  }));
}

TEST_CASE("coalescing: slow retries keep their pace, whether they wait in one sleep or in many") {
  CHECK(rc::check("for any interval", [] {
    const Duration interval = 6s + any_below(200) * 1s;
    const bool is_sliced = *rc::gen::arbitrary<bool>();
    constexpr int attempts = 20;

    Retries retries;
    Time now(1h);
    int rests = 0;
    for (int attempt = 0; attempt < attempts; ++attempt) {
      retries.add_attempt(now);
      // During a rest, a loop of short sleeps makes next to no progress.
      for (Duration slept{}; slept < interval; now += 1s) {
        const bool rests_now = retries.allows_rest(now);
        if (rests_now) retries.note_rest();
        rests += int{rests_now};
        if (!rests_now || !is_sliced) slept += 1s;
      }
    }
    RC_ASSERT(now - Time(1h) <= (attempts + 2) * interval);
    RC_ASSERT(is_sliced || rests * 1s > attempts * interval / 2);
  }));
}

TEST_CASE(
    "batches: a run has one turn, and nothing follows a disturbance or shares its batch with "
    "a wait for late duplicates") {
  CHECK(rc::check("for any plan", [] {
    InTurns example;
    std::vector<std::uint64_t> numbers(any_below<std::size_t>(40));
    for (std::uint64_t& number : numbers) {
      number = example.plan.runs.size();
      const bool disturbs = any_below(6) == 0;
      example.add(disturbs ? FaultKind::refuse_record : FaultKind::lost_response).settles =
          any_below(3) == 0;
    }

    std::set<std::uint64_t> seen;
    for (const Batch& batch : plan_batches(example.plan, numbers, example.baseline)) {
      RC_ASSERT(batch.runs.size() > 1u);
      const bool settles = example.plan.runs[batch.runs.front().number].settles;
      std::int64_t previous = 0;
      for (const BatchedRun& one : batch.runs) {
        const PlannedRun& run = example.plan.runs[one.number];
        RC_ASSERT(seen.insert(one.number).second && std::exchange(previous, one.turn) < one.turn);
        RC_ASSERT(one.turn < 5 && run.settles == settles);
        RC_ASSERT(!is_disturbance(run.faults.front()) || (one == batch.runs.back() && !settles));
      }
    }
  }));
}

TEST_CASE("batches: bad records come in the order of the plan") {
  InTurns example;
  for (const Duration length : {1s, 1s, 1s, 300s, 1s, 1s})
    example.add().faults[0].delay = {{length, length}};
  for (int count = 0; count < 3; ++count) example.add(FaultKind::bad_record).target.reset();

  const std::vector<std::uint64_t> numbers{0, 1, 2, 3, 4, 5, 6, 7, 8};
  std::vector<std::uint64_t> last;
  for (const Batch& batch : plan_batches(example.plan, numbers, example.baseline))
    last.push_back(batch.runs.back().number);
  CHECK(last == std::vector<std::uint64_t>{6, 7, 8});
}

TEST_CASE("batches: a request is counted only on its own path, and only if it is never idle") {
  InTurns example;
  AppTrace& baseline = example.baseline;
  const std::string_view probe = request_kinds::http_write.after.name;
  const auto occurrence = [&](const std::string& path) {
    return occurrence_in(baseline.turns[4], probe, {"pay-0", path}, baseline);
  };
  baseline.add_moment(request_kinds::http_write.after, "pay-0",
                      {.at = Time(42s), .occurrence = 5, .context = {.path = "flush"}});
  CHECK(occurrence("") == 1);
  CHECK(occurrence("flush") == 2);
  CHECK(!occurrence("timer"));

  baseline.add_moment(request_kinds::http_write.after, "pay-0", {.at = Time(43s), .occurrence = 7});
  CHECK(!occurrence("flush"));
}

TEST_CASE("worker: a batch that passes is the only run") {
  FakeSearch search;
  search.search();
  CHECK(search.made.size() == 1);
  CHECK(search.results.size() == 3);
}

TEST_CASE("worker: a fault that did not hit, or was not caught up with, gets a run of its own") {
  for (const End end : {End::missed, End::behind}) {
    FakeSearch search;
    search.ends[1] = end;
    search.search();
    CHECK(search.results.at(0).was_batched);
    CHECK(!search.results.at(1).was_batched);
    CHECK(search.results.at(2).was_batched == (end == End::missed));
  }
}

TEST_CASE("worker: a fault that hit another request gets a run of its own") {
  FakeSearch search;
  search.strays = 1;
  search.search();
  CHECK(search.results.at(0).was_batched);
  CHECK(!search.results.at(1).was_batched);
}

TEST_CASE("worker: a disturbance excuses no warning of an earlier turn") {
  FakeSearch search;
  search.program.fail_on = {Warning::crash};
  search.crashes = 1;
  search.ends[2] = End::disturbed;
  search.fails = [](const FakeSearch::Made& run) {
    return run.runs == std::set<std::uint64_t>{0, 1};
  };
  search.search();
  CHECK(search.results.at(1).failing_batch == std::vector<std::uint64_t>{0, 1});
}

TEST_CASE("sequels: a run whose copy has failed has none") {
  InTurns example;
  PlannedRun& planned = example.add();
  planned.disturbs_restore = true;
  const AppRunResult result{.last_restores = {{example.program.name, 2}},
                            .injected = {{"fault", 1}},
                            .diverges_from_copy = true,
                            .took_shortcut = true};
  CHECK(with_sequels(planned, {&result, 1}, example.plan).size() == 1);
}

TEST_CASE("worker: a later end of the process does not count as a wait for late duplicates") {
  FakeSearch search;
  for (PlannedRun& run : search.plan.runs) run.settles = true;
  search.cut_off = 0;
  search.search();
  CHECK(search.made.back().runs == std::set<std::uint64_t>{0});
  CHECK(search.results.at(0).has_settled);
}

TEST_CASE("worker: a failure is that of its fault alone, with exact timers") {
  FakeSearch search;
  search.ends[1] = End::behind;
  search.fails = [](const FakeSearch::Made& run) { return run.runs.contains(1); };
  search.search();
  REQUIRE(search.made.size() == 2);
  CHECK((search.made.back().runs.size() == 1 && !search.made.back().is_coalesced));
  CHECK((search.results.at(1).has_failed() && search.results.at(1).failing_batch.empty()));
  CHECK(search.unconfirmed == 1);
}

TEST_CASE("worker: a failure that needs several faults is reported with them") {
  FakeSearch search;
  search.ends[1] = End::behind;
  search.fails = [](const FakeSearch::Made& run) { return run.runs.size() > 1; };
  search.search();
  CHECK(!search.made.back().is_coalesced);
  CHECK(search.results.at(1).failing_batch == std::vector<std::uint64_t>{0, 1});
}

TEST_CASE("worker: no failure is dropped, and none rests on a shortcut") {
  CHECK(rc::check("for any program", [] {
    FakeSearch search;
    for (std::uint64_t number = 0; number < 3; ++number) {
      search.ends[number] = *rc::gen::element(End::caught_up, End::missed, End::behind);
      search.plan.runs[number].settles = *rc::gen::arbitrary<bool>();
    }
    search.cut_off = any_below<std::uint64_t>(4);
    bool has_failed = false;
    search.fails = [&](const FakeSearch::Made&) {
      const bool fails = any_below(3) == 0;
      has_failed = has_failed || fails;
      return fails;
    };
    search.search();

    bool is_reported = false;
    for (const auto& [number, result] : search.results) {
      RC_ASSERT(!result.has_failed() || !result.took_shortcut);
      is_reported = is_reported || result.has_failed() || !result.doubts.empty();
    }
    RC_ASSERT(is_reported == has_failed);
    RC_ASSERT(has_failed || search.results.size() == 3u);
  }));
}

TEST_CASE("explorer: a behaviour in a batch is targeted at its time in an exact run") {
  InTurns example;
  const PlannedRun parent = example.add();
  example.plan.required = 1;
  Behaviour retry{"a retry", "after HTTP write", "pay-0", example.program.name,
                  Duration(90s).count()};
  Explorer explorer(example.plan);
  explorer.learn(parent, {{&retry, 1}, {}, 80s, /*is_exact=*/false});
  explorer.next();
  const PlannedRun repeated = explorer.next();
  REQUIRE((repeated.is_exact && repeated.faults == parent.faults));

  retry.at = Duration(2s).count();
  const AppRunResult result{.behaviours = {retry}, .injected = {{"fault", Duration(1s).count()}}};
  const std::vector<PlannedRun> runs = with_sequels(repeated, {&result, 1}, example.plan);
  REQUIRE(runs.size() == 2);
  CHECK((runs.back().is_exact && runs.back().faults.back().at.low < 2s));
}

TEST_CASE_METHOD(FakeSearch,
                 "batches: an accepted failure of one fault does not hide the batch's") {
  known.accepted = {{"known", {{.rule = "output-lost", .mistake = "alone"}}}};
  fails = [](const Made& one) { return one.runs.contains(0); };
  search();
  CHECK((!results[0].has_failed() && results[0].accepted.size() == 1));
  REQUIRE(results[2].witnesses.size() == 1);
  CHECK(results[2].witnesses.front().failing_batch.size() == 3);
}

}  // namespace faultline::harness
