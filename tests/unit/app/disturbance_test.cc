// Tests the bad records, and the verdict on a run that has one.
#include <rapidcheck.h>

#include "app/check/holds.h"
#include "app/records/bad_records.h"
#include "catch2.h"
#include "traces.h"

namespace faultline::harness {
namespace {

using checkers::Guarantee;

std::optional<std::string> damaged_value(const std::string& value, std::string_view form) {
  client::ProducerRecord record;
  record.value = Slice::copy_of(value);
  const std::optional<client::ProducerRecord> bad = damaged(record, form);
  if (!bad) return std::nullopt;
  return bad->value ? std::string(client::text_of(bad->value)) : "no value";
}

WrittenRecord output_of(std::size_t input, const std::string& total = "1") {
  return {"out", "", id_of_input(input) + " " + total};
}

std::vector<WrittenRecord> all_outputs() {
  std::vector<WrittenRecord> records;
  for (std::size_t input = 0; input < input_count; ++input) records.push_back(output_of(input));
  return records;
}

}  // namespace

TEST_CASE("bad records: each form that is offered for a value changes that value") {
  const std::string order = R"({"id":"order-17","cents":5})";
  CHECK(damaged_value(order, "missing /cents") == R"({"id":"order-17"})");
  CHECK(damaged_value(order, "mistyped /cents") == R"({"id":"order-17","cents":"unknown"})");
  CHECK(damaged_value(order, "malformed") == "{\"id\":\"order-\xff");
  CHECK(!damaged_value(order, "missing /euros"));
  CHECK(!damaged_value(order, "unknown-schema"));

  CHECK(rc::check("for any bytes", [&](const std::string& bytes) {
    for (const std::string& value : {"a" + bytes, std::string("\0\0\0\0\1a", 6) + bytes, order}) {
      for (const std::string& form : bad_forms_of(value)) {
        const std::optional<std::string> bad = damaged_value(value, form);
        RC_ASSERT(is_bad_form(form) && bad && bad->size() < (1u << 20));
        RC_ASSERT(*bad != value || value.ends_with('\xff'));
      }
    }
  }));
}

TEST_CASE("verdict: with a bad record, exactly the losses of other records count") {
  CHECK(rc::check("for any fate of each record", [] {
    const Program program =
        program_with(*rc::gen::element(Guarantee::at_least_once, Guarantee::exactly_once));
    const std::size_t bad = *rc::gen::inRange<std::size_t>(0, input_count);
    std::vector<WrittenRecord> written;
    std::size_t others_lost = 0;
    for (std::size_t input = 0; input < input_count; ++input) {
      const int fate = *rc::gen::inRange(0, 3);
      if (fate > 0) written.push_back(output_of(input, fate == 1 ? "1" : "changed"));
      if (fate > 0 && input == bad) written.push_back(written.back());
      if (fate == 0 && input != bad) ++others_lost;
    }

    AppTrace trace = trace_with(program, written);
    trace.disturbance.bad_input = bad;
    const AppVerdict verdict =
        verdict_on(trace, expectation_of(program, trace_with(program, all_outputs())));
    RC_ASSERT(failures_in(verdict, Mismatch::Kind::absent) == others_lost);
    RC_ASSERT(verdict.outcome == (others_lost > 0 ? AppOutcome::broken : AppOutcome::held));
  }));
}

TEST_CASE("verdict: after an unreadable record, the rows that name other keys are compared") {
  const Program program = program_with(Guarantee::last_value);
  const auto row = [](const std::string& name, std::size_t input) {
    return WrittenRecord{"out", name, R"({"owner":"key-)" + std::to_string(input) + R"("})"};
  };
  const auto outcome = [&](const std::vector<WrittenRecord>& rows, bool is_readable) {
    AppTrace trace = trace_with(program, rows);
    trace.disturbance = {.bad_input = 1, .affects_key = is_readable};
    const AppTrace baseline = trace_with(program, {row("a", 1), row("b", 2)});
    return verdict_on(trace, expectation_of(program, baseline)).outcome;
  };

  CHECK(outcome({row("b", 2), row("c", 1), {"out", "errors", "1"}}, false) == AppOutcome::held);
  for (const auto& rows : {std::vector{row("a", 1)}, {row("a", 1), row("b", 2), row("c", 3)}}) {
    CHECK(outcome(rows, false) == AppOutcome::broken);
    CHECK(outcome(rows, true) == AppOutcome::held);
  }
}

TEST_CASE("verdict: uncommitted input behind a bad record is blocked, and else a stall") {
  Program program = program_with();
  AppTrace trace = trace_with(program, {output_of(0)});
  trace.progress.acknowledged = 1;
  for (FedRecord& record : trace.input) record.is_acknowledged = record.inputs.front() == 0;
  const auto verdict = [&] {
    return verdict_on(trace, expectation_of(program, trace_with(program, all_outputs())));
  };
  CHECK(verdict().is_stall);

  trace.disturbance.bad_input = 1;
  CHECK(verdict().outcome == AppOutcome::held);
  CHECK(verdict().warnings == std::vector{Warning::blocked});
  program.fail_on = {Warning::blocked};
  CHECK(verdict().outcome == AppOutcome::broken);
}

TEST_CASE("holds: a commit is premature if the output of its input comes much later") {
  std::vector<WrittenRecord> written = all_outputs();
  for (WrittenRecord& record : written) record.at = Time(1s);
  written.back().at = Time(60s);
  AppTrace trace = trace_with(program_with(), written);
  trace.commits = {{.sent = Time(2s)}, {.sent = Time(30s)}, {.sent = Time(61s)}};
  CHECK(longest_hold(trace) == 60s);

  trace.input.back().first_acknowledged = Time(61100ms);
  CHECK(premature_commit(trace) == nullptr);
  trace.input.back().first_acknowledged = Time(30100ms);
  CHECK(premature_commit(trace) == &trace.commits[1]);
}

}  // namespace faultline::harness
