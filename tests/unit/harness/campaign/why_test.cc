#include "harness/why/why.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cstdlib>
#include <map>
#include <set>

#include "harness/campaign/branching.h"
#include "harness/scenario/draw.h"
#include "harness/systems/kafka/explain/chronicle.h"
#include "harness/systems/kafka/explain/words.h"
#include "harness/why/curve.h"
#include "harness/why/parts.h"
#include "scenarios.h"

using namespace faultline;
using namespace faultline::harness;

namespace {

harness::Scenario unsynced_topic() {
  return harness::scenario_from(R"(
duration = "1s"
topic = [{ name = "orders", config = { "flush.messages" = 1000000 } }]
producer = [{ name = "writer", value_bytes = 2000 }]
fault = [{ at = "100ms", kind = "pause", for = "50ms" }, { at = "300ms", kind = "clock_step", by = "1s" },
         { at = "700ms", kind = "power_loss", restart_after = "10ms" }]
)");
}

}  // namespace

TEST_CASE("branching: futures differ, and each is repeated by a file without fork()") {
  const Branching branching{.branches = {{700ms, 1, false}, {700ms, 2, false}, {0s, 1, false}, {700ms, 1, true}, {1s, 1, false}},
                            .jobs = 2,
                            .answer = [](std::size_t place, const harness::RunResult& result) {
                              if (place == 4) std::_Exit(9);
                              return "#" + std::to_string(result.hash) + "\n" + harness::write_scenario(result.drawn);
                            }};
  std::map<std::uint64_t, std::string> answers;
  std::map<std::uint64_t, std::string> deaths;
  REQUIRE(run_branches(unsynced_topic(), 1, branching,
                       {.on_answer = [&](std::uint64_t place, const std::string& text) { answers[place] = text; },
                        .on_crash = [&](std::uint64_t place, const std::string& how) { deaths[place] = how; },
                        .on_tick = [] {}}));
  CHECK(deaths == decltype(deaths){{4, "exited with status 9"}});
  const harness::RunResult trunk = harness::run_scenario(unsynced_topic(), 1);
  std::set hashes{trunk.hash};
  for (const auto& [place, text] : answers) {
    const harness::RunResult again = harness::run_scenario(harness::scenario_from(text), 1);
    CHECK(text.starts_with("#" + std::to_string(again.hash) + "\n"));
    CHECK(again.ordered.size() == (place == 3 ? 2u : 3u));
    CHECK((again.history.operations[5].completed == trunk.history.operations[5].completed) == (place != 2));
    hashes.insert(again.hash);
  }
  CHECK(hashes.size() == 5);
}

TEST_CASE("why: the chronicle leaves the run as it is") {
  CHECK(harness::run_chronicled(unsynced_topic(), 1, [](const harness::Fact&) {}).hash ==
        harness::run_scenario(unsynced_topic(), 1).hash);
}

TEST_CASE("why: a lost write is decided by the power loss, and needs none of the other faults") {
  std::uint64_t seed = 1;
  while (!outcome_of_trial(unsynced_topic(), seed).has("lost-write")) REQUIRE(++seed < 20);
  const Result<reports::Explanation> found = explain(unsynced_topic(), seed, {.rule = "lost-write", .jobs = 2, .futures = 4});
  REQUIRE(found.has_value());
  CHECK(found->complete);
  REQUIRE(found->decided.has_value());
  CHECK(found->decided->from == 700ms);
  CHECK(found->decided->until == 701ms);
  using enum reports::PartTrial::Need;
  std::vector<reports::PartTrial::Need> needs;
  for (const reports::PartTrial& part : found->parts) needs.push_back(part.need);
  CHECK(needs == std::vector{needless, needless, necessary, necessary, needless, necessary});
  std::string chain;
  for (const reports::Cause& cause : found->chain) chain += cause.text + "; ";
  CHECK_THAT(chain, Catch::Matches("broker-0 lost power with \\d+ records of orders-0 unsynced; [^;]* may lack records; broker-0 "
                                   "came back without .* gone; "));
}

TEST_CASE("why: of two faults that stand in for each other, neither is necessary and one is needed") {
  const auto parts = try_parts(harness::draw(unsynced_topic(), 1).scenario, [](const harness::Scenario& scenario) {
    const bool fails = std::ranges::any_of(scenario.faults, [](const auto& fault) { return fault.at.low != 300ms; });
    return reports::Odds{fails ? 1u : 0u, 1};
  });
  CHECK(parts[0].need == reports::PartTrial::Need::either);
  CHECK(parts[0].others == std::vector{parts[2].part});
  CHECK(parts[1].need == reports::PartTrial::Need::needless);
  CHECK(parts[2].others == std::vector{parts[0].part});
}

TEST_CASE("why: a step between faults is found to the millisecond, and a flat curve has none") {
  const auto decision_with_step_at = [](Duration step) {
    return decision_in(measure_curve({.end = 10s, .futures = 2}, [&](const std::vector<harness::Branch>& branches) {
      std::vector<std::optional<bool>> failed;
      for (const harness::Branch& branch : branches) failed.emplace_back(branch.at >= step);
      return failed;
    }));
  };
  CHECK(decision_with_step_at(3217ms).value().until == 3217ms);
  CHECK_FALSE(decision_with_step_at(0s).has_value());
}

TEST_CASE("reason: numbers and names may change, words and causes may not") {
  const auto outcome = [](std::vector<std::string> failed, const char* text) {
    return outcome_from_lines(
        to_lines({.failed = std::move(failed), .reasons = {reason_of({.anomaly = "b", .sentence = text})}}));
  };
  const Signature signature{"b", outcome({"b"}, "orders-0 has 2 of 3 replicas in sync")};
  CHECK(signature.matches(outcome({"b", "c"}, "other-7 has 1 of 2 replicas in sync")));
  CHECK_FALSE(signature.matches(outcome({"b"}, "orders-0 has no leader")));
  CHECK_FALSE(signature.matches(outcome({"a", "b"}, "orders-0 has 2 of 3 replicas in sync")));
}

TEST_CASE("reason: a failure that needs a planted mistake is not shrunk to one that needs none") {
  harness::Scenario scenario = unsynced_topic();
  scenario.exhibits = {Exhibit::kip_101};
  ShrinkOptions options;
  options.run = [](const harness::Scenario& run, std::uint64_t) {
    return run.exhibits.empty() && !run.producers.empty() ? RunOutcome{} : RunOutcome{.failed = {"lost-write"}};
  };
  CHECK(shrink(scenario, 1, options).value().needs == std::vector<std::string>{"exhibit kip-101", "producer writer"});
}

TEST_CASE("reason: a bound stays with the cluster and the load of which it was promised") {
  harness::Scenario scenario = unsynced_topic();
  scenario.cluster.brokers = {3, 3};
  ShrinkOptions options;
  options.run = [](const harness::Scenario&, std::uint64_t) { return RunOutcome{.failed = {"property-broken"}}; };
  CHECK(shrink(scenario, 1, options).value().needs ==
        std::vector<std::string>{"value_bytes=2000 of writer", "producer writer", "3 brokers"});
}

TEST_CASE("reason: properties that differ only in digits are different reasons") {
  const auto reason = [](const char* name, int samples) {
    return reason_of({.anomaly = "property-broken",
                      .sentence = checkers::say("'{}' was above 5ms in {} samples", name, samples),
                      .bound = name});
  };
  CHECK(reason("p50", 3) == reason("p50", 4));
  CHECK(reason("p50", 3) != reason("p99", 3));
}

TEST_CASE("reason: a shrunk scenario that does too little to count is not failed for that") {
  ShrinkOptions options;
  options.run = [](const harness::Scenario&, std::uint64_t) { return RunOutcome{.failed = {"lost-write", "vacuous"}}; };
  const Shrunk shrunk = shrink(unsynced_topic(), 1, options).value();
  CHECK(harness::problems_of(shrunk.scenario).empty());
  CHECK(outcome_of_trial(shrunk.scenario, 1).failed.empty());
}

TEST_CASE("why: a name inside a longer name is not mentioned") {
  CHECK(harness::mentions("preorders-0 and orders-0: late", "orders-0"));
  for (const char* text : {"preorders-0", "old-orders-0", "eu.orders-0", "orders-01"})
    CHECK_FALSE(harness::mentions(text, "orders-0"));
}
