// Tests the verdict on a trace: each guarantee against each kind of wrong output.
#include <rapidcheck.h>

#include "catch2.h"
#include "traces.h"

namespace faultline::harness {
namespace {

using checkers::Guarantee;
using Records = std::vector<WrittenRecord>;
using enum AppOutcome;

WrittenRecord row(const std::string& key, const std::string& value) {
  return {"out", key, R"({"order":")" + key + R"(","state":)" + value + "}", {}, true};
}

const Records usual_rows{row("id0000", "1"), row("id0001", "1"), row("id0002", "1")};

Records usual_and(const WrittenRecord& extra) {
  Records rows = usual_rows;
  rows.push_back(extra);
  return rows;
}

AppVerdict verdict_for(const Program& program, const Records& baseline, const Records& written,
                       const std::set<std::size_t>& failed_inputs = {}) {
  AppTrace trace = trace_with(program, written);
  trace.requests.unconfirmed = failed_inputs;
  return verdict_on(trace, expectation_of(program, trace_with(program, baseline)));
}

}  // namespace

TEST_CASE("verdict: each guarantee against each change of the output") {
  struct Case {
    const char* change;
    Records written;
    std::set<std::size_t> failed_inputs;
    AppOutcome at_least_once, exactly_once, last_value;
  };
  const Records without_second{usual_rows[0], usual_rows[2]};
  const Records second_changed{usual_rows[0], row("id0001", "2"), usual_rows[2]};
  const Case cases[] = {
      {"none", usual_rows, {}, held, held, held},
      {"lost", without_second, {}, broken, broken, broken},
      {"doubled", usual_and(usual_rows[1]), {}, held, broken, broken},
      {"changed", second_changed, {}, broken, broken, broken},
      {"extra, or a delete is lost", usual_and(row("id0003", "1")), {}, held, broken, broken},
      {"deleted", {}, {}, broken, broken, broken},

      // An input that has failed excuses its own records.
      {"lost, and its input failed", without_second, {1}, held, held, held},
      {"changed, and its input failed", second_changed, {1}, held, held, held},
      {"extra, and its input failed", usual_and(row("id0003", "1")), {3}, held, held, held},
      {"doubled, and its input failed", usual_and(usual_rows[1]), {1}, held, broken, broken},
      {"lost, and another input failed", without_second, {5}, broken, broken, broken},
      // It may be a running balance.
      {"changed, and another input failed",
       second_changed,
       {5},
       inconclusive,
       inconclusive,
       broken},
      {"extra, and another input failed", usual_and(row("id0003", "1")), {5}, held, broken, broken},
  };

  for (const Case& one : cases) {
    INFO(one.change);
    const auto outcome = [&](Guarantee guarantee) {
      return verdict_for(program_with(guarantee), usual_rows, one.written, one.failed_inputs)
          .outcome;
    };
    CHECK(outcome(Guarantee::at_least_once) == one.at_least_once);
    CHECK(outcome(Guarantee::exactly_once) == one.exactly_once);
    CHECK(outcome(Guarantee::last_value) == one.last_value);
  }
}

TEST_CASE("verdict: a sum that may lack a failed statement is inconclusive, and never held") {
  const Program program = program_with(Guarantee::last_value);
  const Records sums{row("alice", "30")};

  CHECK(verdict_for(program, sums, {row("alice", "20")}, {4}).outcome == inconclusive);
  CHECK(verdict_for(program, sums, {row("alice", "20")}).outcome == broken);
  CHECK(verdict_for(program, sums, sums, {4}).outcome == held);
}

TEST_CASE("verdict: under last-value a key of a topic may repeat, and a tombstone is no key") {
  const Program program = program_with(Guarantee::last_value);
  const Records usual{{"out", "a", "1"}, {"out", "a", "2"}};

  CHECK(verdict_for(program, usual, {usual[0], usual[1], usual[1]}).outcome == held);
  CHECK(verdict_for(program, usual, {usual[1], usual[0]}).outcome == broken);
  CHECK(verdict_for(program, usual, {usual[1], {"out", "b", "1"}}).outcome == broken);
  CHECK(verdict_for(program, usual, {usual[1], {"out", "b", "1"}, {"out", "b", ""}}).outcome ==
        held);
}

TEST_CASE("verdict: a key that ends with a tombstone need not be written at all") {
  const Records deleted{{"out", "a", "1"}, {"out", "a", ""}};
  CHECK(verdict_for(program_with(Guarantee::last_value), deleted, {}).outcome == held);
  CHECK(verdict_for(program_with(Guarantee::last_value), deleted, {deleted[0]}).outcome == broken);
  // This key has existed before the test, so its tombstone must arrive.
  CHECK(verdict_for(program_with(Guarantee::last_value), {deleted[1]}, {}).outcome == broken);
}

TEST_CASE("verdict: failed inputs excuse as many records without ids, and leave more in doubt") {
  const Program program = program_with();
  const Records usual{{"out", "", "debit"}, {"out", "", "credit"}, {"out", "", "fee"}};

  CHECK(verdict_for(program, usual, {usual[0], usual[1]}, {5}).outcome == held);
  CHECK(verdict_for(program, usual, {usual[0]}, {5}).outcome == inconclusive);
  CHECK(verdict_for(program, usual, {usual[0], usual[1]}).outcome == broken);
}

TEST_CASE("verdict: the order of a key counts even if its values repeat") {
  Program program = program_with();
  program.ordered = true;
  const WrittenRecord on{"out", "lamp", "on"};
  const WrittenRecord off{"out", "lamp", "off"};

  CHECK(verdict_for(program, {on, off, on, off}, {on, off, on, off, on, off}).outcome == held);
  CHECK(verdict_for(program, {on, off, on, off}, {on, on, off, off}).outcome == broken);
}

TEST_CASE("verdict: an empty batch has no record") {
  Identity identity = identity_of(program_with());
  identity.comparisons["out"] = {.unit = Comparison::Unit::each_item, .items = "/orders"};

  CHECK(identity.of_record({"out", "", R"({"orders": []})"}).empty());
  CHECK(identity.of_record({"out", "", R"({"error": 1})"}).size() == 1);
}

TEST_CASE("verdict: a time that only a fault sets needs the user's word") {
  const Records unset{row("id0000", "null")};
  const Records set{row("id0000", R"("2023-11-14 22:13:20")")};
  for (const Guarantee guarantee : {Guarantee::at_least_once, Guarantee::last_value}) {
    Program program = program_with(guarantee);
    CHECK(verdict_for(program, unset, set).doubts ==
          std::set<Doubt>{{Excuse::unset_time, "/state"}});
    CHECK(verdict_for(program, unset, set).outcome == inconclusive);
    CHECK(verdict_for(program, set, unset).outcome == broken);

    program.ignore = {"state"};
    CHECK(verdict_for(program, unset, set).outcome == held);
  }
}

TEST_CASE("verdict: an output is one of dead letters only if the user says so") {
  Program program = program_with();
  program.writes.emplace_back("dead-letters");
  const Records parked{usual_rows[0], usual_rows[2], {"dead-letters", "", "id0001"}};
  CHECK(verdict_for(program, usual_rows, parked).outcome == inconclusive);

  program.dead_letter = {"dead-letters"};
  CHECK(verdict_for(program, usual_rows, parked).outcome == held);
}

TEST_CASE("verdict: the output of uncommitted input is late, and that of committed input is lost") {
  const Program program = program_with();
  const Expectation expectation = expectation_of(program, trace_with(program, usual_rows));
  AppTrace trace = trace_with(program, {usual_rows[0]});
  trace.progress.acknowledged = 2;
  for (std::size_t input = 2; input < input_count; ++input)
    trace.input[input].is_acknowledged = false;

  const AppVerdict stalled = verdict_on(trace, expectation);
  CHECK((stalled.is_stall && stalled.difference.count(Excuse::late) == 1 &&
         failures_in(stalled, Mismatch::Kind::absent) == 1));

  // A busy program is not given the settle time, so none of its records is called lost.
  trace.ended = Time(10min);
  CHECK(failures_in(verdict_on(trace, expectation), Mismatch::Kind::absent) == 0);

  trace.client.is_stopped_by_library = true;
  CHECK(verdict_on(trace, expectation).outcome == inconclusive);
}

TEST_CASE("verdict: a standstill is a stall only if it ends with the faults") {
  const Program program = program_with();
  const Expectation expectation = expectation_of(program, trace_with(program, usual_rows));
  AppTrace trace = trace_with(program, usual_rows);
  trace.healed = Time(400s);

  trace.longest_standstill = {Time(10s), 395s, Time(405s)};
  CHECK(verdict_on(trace, expectation).is_stall);

  trace.longest_standstill = {Time(10s), 6min, Time(10s + 6min)};
  CHECK(verdict_on(trace, expectation).outcome == held);

  trace.longest_standstill = {Time(10s), 30min, Time(10s + 30min)};
  CHECK(verdict_on(trace, expectation).outcome == held);
  CHECK(verdict_on(trace, expectation).warnings == std::vector{Warning::standstill});
}

TEST_CASE(
    "verdict: an input is lost if and only if it is required, is missing from an output, and is "
    "not a dead letter") {
  CHECK(rc::check("for any fate of each input", [] {
    Program program = program_with();
    program.writes = {"rows", "events"};
    program.dead_letter = {"dead"};
    Records baseline;
    Records written;
    std::set<std::size_t> unconfirmed;
    std::size_t lost = 0;

    for (std::size_t input = 0; input < input_count; ++input) {
      const auto [is_confirmed, has_row, has_event, is_dead] =
          *rc::gen::arbitrary<std::array<bool, 4>>();
      for (const char* output : {"rows", "events"})
        baseline.push_back({output, "", id_of_input(input)});
      if (has_row) written.push_back({"rows", "", id_of_input(input)});
      if (has_event) written.push_back({"events", "", id_of_input(input)});
      if (is_dead) written.push_back({"dead", "", "failed: " + id_of_input(input)});
      if (!is_confirmed) unconfirmed.insert(input);
      const bool is_required = is_confirmed || has_row || has_event;
      if (!is_dead && is_required) lost += (has_row ? 0u : 1u) + (has_event ? 0u : 1u);
    }

    const AppVerdict verdict = verdict_for(program, baseline, written, unconfirmed);
    RC_ASSERT(failures_in(verdict, Mismatch::Kind::absent) == lost);
    RC_ASSERT(verdict.outcome == (lost == 0 ? held : broken));
  }));
}

}  // namespace faultline::harness
