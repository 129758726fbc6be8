// Tests that a mismatch is kept with its excuse, and what a control run may excuse.
#include <rapidcheck.h>

#include <fmt/format.h>
#include "app/check/controls.h"
#include "catch2.h"
#include "traces.h"

namespace faultline::harness {
namespace {

using checkers::Guarantee;
using Kind = Mismatch::Kind;
using Records = std::vector<WrittenRecord>;

WrittenRecord bill(std::size_t input, int attempt = 1, int cents = 5) {
  return {"out", "key-" + std::to_string(input),
          fmt::format(R"({{"order":"{}","attempt":{},"cents":{}}})", id_of_input(input), attempt,
                      cents)};
}

/// A broker that has delivered the second input twice.
class RedeliveringLog final : public ServerLog {
  void add_steps(const AppTrace&, const FollowedRecord&, const FedRecord* source,
                 Steps& steps) const override {
    steps.resize(source->inputs.front() == 1 ? 2 : 1, {Step::Action::received});
  }
  void add_stall_steps(const AppTrace&, Time, Steps&) const override {}
  Hint hint(const Program&, const AppTrace&) const override { return {}; }
  void add_use(const AppTrace&, ChannelUse&) const override {}
};

struct Bills {
  explicit Bills(Guarantee guarantee = Guarantee::at_least_once)
      : program(program_with(guarantee)) {}

  void learn(Excuse event, const Records& written, const std::deque<ServerCall>& calls = {}) {
    AppTrace control = trace_with(program, written);
    control.calls = calls;
    if (event == Excuse::redelivery && calls.empty()) {
      control.starts.emplace_back();
      control.logs.push_back(std::make_shared<RedeliveringLog>());
    }
    expectation.baseline = &baseline;
    learn_from_control(control, event, expectation);
  }

  AppOutcome outcome_of(const Records& written) const {
    return verdict_on(trace_with(program, written), expectation).outcome;
  }

  Program program;
  AppTrace baseline = trace_with(program, {bill(0), bill(1), bill(2)});
  Expectation expectation = expectation_of(program, baseline);
};

}  // namespace

TEST_CASE("mismatches: each expected record is present, changed or absent, whatever excuses it") {
  CHECK(rc::check("for any fate of each record", [] {
    const Program program =
        program_with(*rc::gen::element(Guarantee::at_least_once, Guarantee::exactly_once));
    Records usual;
    Records written;
    std::map<Kind, std::size_t> wanted;
    for (std::size_t input = 0; input < input_count; ++input) {
      usual.push_back(bill(input));
      const Kind fate = *rc::gen::element(Kind::absent, Kind::changed, Kind::duplicated);
      if (fate == Kind::changed) written.push_back(bill(input, 2));
      if (fate == Kind::duplicated) written.insert(written.end(), 2, bill(input));
      ++wanted[fate];
    }

    AppTrace trace = trace_with(program, written);
    if (*rc::gen::arbitrary<bool>()) trace.requests.unconfirmed = {1, 4};
    if (*rc::gen::arbitrary<bool>()) trace.disturbance.bad_input = 2;
    const AppVerdict verdict =
        verdict_on(trace, expectation_of(program, trace_with(program, usual)));

    std::map<Kind, std::size_t> found;
    for (const Mismatch& one : verdict.difference.mismatches) {
      ++found[one.kind];
      if (one.kind == Kind::changed) RC_ASSERT(one.members == std::set<std::string>{"/attempt"});
    }
    RC_ASSERT(found == wanted);
  }));
}

TEST_CASE("control runs: a redelivery excuses the member that it changes, and no other") {
  Bills test;
  const Records again{bill(0), bill(1), bill(2, 3)};
  CHECK(test.outcome_of(again) == AppOutcome::broken);

  test.learn(Excuse::redelivery, {bill(0), bill(1, 2), bill(2)});
  CHECK(test.outcome_of(again) == AppOutcome::held);
  CHECK(test.outcome_of({bill(0), bill(1), bill(2, 3, 0)}) == AppOutcome::broken);
  CHECK(test.outcome_of({bill(0), bill(1)}) == AppOutcome::broken);
}

TEST_CASE("control runs: work that is done again excuses no value that is gone") {
  Bills test;
  const Records forgetful{bill(0), bill(1, 1, 0), bill(2, 1, 0)};
  const Records unfinished{bill(0), {"out", "key-1", R"({"order":"id0001","attempt":2})"}, bill(2)};
  // A count in memory also grows if an input comes twice.
  for (const Records& written :
       {Records{bill(0), bill(1, 1, 6), bill(2, 1, 6)}, forgetful, unfinished})
    test.learn(Excuse::redelivery, written);
  CHECK(test.outcome_of({bill(0), bill(1), bill(2, 1, 7)}) == AppOutcome::held);
  CHECK(test.outcome_of(forgetful) == AppOutcome::broken);
  CHECK(test.outcome_of(unfinished) == AppOutcome::broken);
}

TEST_CASE("control runs: a countdown falls by one in the records that are delivered again") {
  const bool is_forgotten = GENERATE(false, true);
  Bills test;
  test.learn(Excuse::redelivery, {bill(0), bill(1, 1, 4), bill(2, 1, is_forgotten ? 4 : 5)});
  CHECK(test.outcome_of({bill(0, 1, 2), bill(1), bill(2)}) ==
        (is_forgotten ? AppOutcome::broken : AppOutcome::held));
}

TEST_CASE("control runs: an error excuses a value only if the program repeats its call") {
  Bills test;
  const ServerCall lookup{
      .kind = &request_kinds::http_read, .text = "GET /tax", .responded = Time()};
  ServerCall refused = lookup;
  refused.error = "status 503";
  test.baseline.calls = {lookup, lookup};
  const Records changed{bill(0), bill(1, 2), bill(2)};

  test.learn(Excuse::redelivery, changed, {refused, lookup});
  test.learn(Excuse::redelivery, {bill(0), bill(1, 2), bill(1), bill(2)},
             {refused, lookup, lookup});
  CHECK(test.outcome_of(changed) == AppOutcome::broken);
  test.learn(Excuse::redelivery, changed, {refused, lookup, lookup});
  CHECK(test.outcome_of(changed) == AppOutcome::held);
}

TEST_CASE("control runs: a record with an excused value must still keep its order") {
  Bills test;
  const auto of_one_key = [](Records records) {
    for (WrittenRecord& record : records) record.key = "key";
    return records;
  };
  test.program.ordered = true;
  test.expectation =
      expectation_of(test.program, trace_with(test.program, of_one_key({bill(0), bill(1)})));
  test.learn(Excuse::redelivery, of_one_key({bill(0), bill(1, 2)}));
  CHECK(test.outcome_of(of_one_key({bill(0, 2), bill(1)})) == AppOutcome::held);
  CHECK(test.outcome_of(of_one_key({bill(1), bill(0, 2)})) == AppOutcome::broken);
}

TEST_CASE("excuses: the words of a record that cannot be read name no key") {
  const Program program = program_with(Guarantee::last_value);
  AppTrace trace = trace_with(program, {{"out", "key-1", "5"}, {"out", "key-2", "4"}});
  for (FedRecord& input : trace.input) input.value = "{}";
  trace.input[1].value = "{ key-2";
  trace.disturbance.bad_input = 1;
  const AppTrace baseline = trace_with(program, {{"out", "key-1", "5"}, {"out", "key-2", "5"}});
  CHECK(verdict_on(trace, expectation_of(program, baseline)).outcome == AppOutcome::broken);
}

TEST_CASE("control runs: exactly-once and last-value accept a delay, and no redelivery") {
  const Records changed{bill(0), bill(1, 2), bill(2)};
  Bills test(GENERATE(Guarantee::exactly_once, Guarantee::last_value));
  test.learn(Excuse::redelivery, changed);
  CHECK(test.outcome_of(changed) == AppOutcome::broken);
  test.learn(Excuse::delay, changed);
  CHECK(test.outcome_of(changed) == AppOutcome::held);
}

TEST_CASE("excuses: a key that is a part of a bad record's text is not that record's key") {
  const Program program = program_with();
  const auto ids = std::make_shared<InputIds>(identity_of(program).input_ids());
  for (std::size_t input = 0; input < input_count; ++input)
    ids->keys[input] = std::to_string(input);

  AppTrace trace = trace_with(program, {bill(2)});
  trace.identify_anew(Identity::of(program, ids, WallTime(1'700'000'000s)).value());
  trace.disturbance = {.bad_input = 1, .affects_key = true};
  const AppVerdict verdict =
      verdict_on(trace, expectation_of(program, trace_with(program, {bill(0), bill(1), bill(2)})));
  CHECK(failures_in(verdict, Kind::absent) == 1);
  CHECK(verdict.difference.count(Excuse::bad_record) == 1);
}

}  // namespace faultline::harness
