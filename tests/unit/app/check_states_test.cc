// Tests the life of a check as tables, and which of its ends are violations.
#include "app/check/check_states.h"

#include <vector>

#include "app/check/failed_assertion.h"
#include "catch2.h"

namespace faultline::harness {
namespace {

TEST_CASE("checks: each phase of the wait has one successor for each result") {
  using enum CheckPhase;
  using enum CheckOutcome;
  const struct {
    CheckPhase from;
    bool settles;
    CheckPhase if_true;
  } table[] = {{awaiting_quiet, false, done},      {awaiting_quiet, true, settling},
               {awaiting_true, false, confirming}, {awaiting_true, true, settling},
               {confirming, false, done},          {settling, true, settling}};
  for (const auto& row : table) {
    CAPTURE(row.from, row.settles);
    CHECK(next_phase(row.from, {holds, row.settles}) == row.if_true);
    CHECK(next_phase(row.from, {violated, row.settles, false, 99}) == awaiting_true);
    CHECK(next_phase(row.from, {broken, row.settles, false, 2}) == awaiting_true);
    CHECK(next_phase(row.from, {broken, row.settles, false, 3}) == done);
    for (const CheckOutcome outcome : {holds, violated, broken})
      CHECK(next_phase(row.from, {outcome, row.settles, true}) == done);
  }
}

TEST_CASE("checks: each step of a run has one successor for each result") {
  using enum CheckStep;
  using enum FaultExposure;
  const struct {
    CheckStep from;
    bool is_sample;
    bool may_repeat;
    FaultExposure exposure;
    CheckStep to[3];  // If it holds, is violated, and is broken.
  } table[] = {{first, false, false, current, {counted, counted, counted}},
               {first, false, true, none, {counted, repeating, unlocking}},
               {first, true, true, none, {counted, repeating, unlocking}},
               {first, true, false, none, {counted, counted, counted}},
               {first, true, false, earlier, {counted, counted, skipped}},
               {first, true, false, current, {skipped, skipped, skipped}},
               {repeating, true, true, none, {counted, counted, counted}},
               {repeating, true, true, current, {skipped, skipped, skipped}},
               {unlocking, true, false, none, {skipped, skipped, counted}},
               {unlocking, false, false, none, {counted, counted, counted}}};
  for (const auto& row : table) {
    for (const int outcome : {0, 1, 2}) {
      CAPTURE(&row - table, outcome);
      CHECK(next_step(row.from, {static_cast<CheckOutcome>(outcome), row.is_sample, row.may_repeat,
                                 row.exposure}) == row.to[outcome]);
    }
  }
}

TEST_CASE("checks: a sample whose request has failed after a fault is no violation") {
  CheckExecution execution{CheckOutcome::violated, true, false, FaultExposure::earlier, true};
  CHECK(next_step(CheckStep::first, execution) == CheckStep::skipped);
  execution.exposure = FaultExposure::none;
  CHECK(next_step(CheckStep::first, execution) == CheckStep::counted);
}

TEST_CASE("checks: a failed assertion is told from other errors") {
  const std::pair<std::vector<std::string>, std::string> table[] = {
      {{"Traceback (most recent call last):", "AssertionError: seat-4"}, "AssertionError: seat-4"},
      {{"    assert a == b", "           ^^^^^^", "AssertionError"}, "assert a == b"},
      {{"AssertionError [ERR_ASSERTION]: unequal:", "", "1 !== 2", "    at main (a.js:1)"},
       "1 !== 2"},
      {{R"(Exception in thread "main" java.lang.AssertionError: 7)", "\tat A.main"}, "Error: 7"},
      {{"sum: sum.c:3: main: Assertion `total == 9' failed.", "Aborted"}, "total == 9"},
      {{"assertion `left == right` failed", "  left: 1", "note: run with"}, "left: 1"},
      {{"ERROR:  seat-4", "CONTEXT:  PL/pgSQL function f line 1 at ASSERT"}, "seat-4"},
      {{"E       assert 1 == 2", "1 failed in 0.1s"}, "1 == 2"},
      {{"    assert rows[0]", "IndexError: list index out of range"}, "none"},
      {{"AssertionError", "Traceback (most recent call last):", "socket.timeout: late"}, "none"},
      {{"    raise AssertionError(text)", "Killed"}, "none"},
      {{"sh: 1: assert: not found"}, "none"}};
  for (const auto& row : table) {
    const std::string found = failed_assertion_in(row.first).value_or("none");
    CAPTURE(row.first, found);
    CHECK(found.find(row.second) != std::string::npos);
  }
}

}  // namespace
}  // namespace faultline::harness
