#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "catch2.h"
#include "harness/campaign/branching.h"
#include "harness/campaign/encoding.h"
#include "harness/scenario/sampling.h"
#include "harness/why/causal_chain.h"
#include "harness/why/curve.h"
#include "harness/why/investigate.h"
#include "harness/why/parts.h"
#include "harness/why/run_record.h"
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

std::uint64_t seed_that_fails(const Scenario& scenario, std::string_view rule) {
  std::uint64_t seed = 1;
  while (!outcome_of_run(scenario, seed).has(rule)) REQUIRE(++seed < 20);
  return seed;
}

// The scenario fails with every `period`-th set of random streams, as long as it has its power
// loss.
PartExperiments parts_of_rare_failure(std::uint32_t period) {
  return try_parts(
      sample(unsynced_topic(), 1).scenario, 16,
      [=](const Scenario& scenario, std::uint32_t first, std::uint32_t count) {
        reports::Odds odds{0, count};
        if (std::ranges::count(scenario.faults, FaultKind::power_loss, &FaultSpec::kind) == 0)
          return odds;
        for (std::uint32_t streams = first; streams < first + count; ++streams)
          odds.failed += streams % period == 0 ? 1 : 0;
        return odds;
      });
}

}  // namespace

TEST_CASE("branching: branches differ, and a scenario file reproduces each without fork()") {
  const Branching branching{
      .branches =
          {{700ms, 1, false}, {700ms, 2, false}, {0s, 1, false}, {700ms, 1, true}, {1s, 1, false}},
      .jobs = 2,
      .summarize = [](std::size_t index, const harness::RunResult& result) {
        if (index == 4) std::_Exit(9);
        return "#" + std::to_string(result.hash) + "\n" + harness::write_scenario(result.sampled);
      }};
  std::map<std::uint64_t, std::string> results;
  std::map<std::uint64_t, std::string> deaths;
  REQUIRE(run_branches(
      unsynced_topic(), 1, branching,
      {.on_result = [&](std::uint64_t index, const std::string& text) { results[index] = text; },
       .on_crash = [&](std::uint64_t index, const std::string& how) { deaths[index] = how; },
       .on_tick = [] {}}));
  CHECK(deaths == decltype(deaths){{4, "exited with status 9"}});
  const harness::RunResult trunk = harness::run_scenario(unsynced_topic(), 1);
  std::set hashes{trunk.hash};
  for (const auto& [index, text] : results) {
    const harness::RunResult again = harness::run_scenario(harness::scenario_from(text), 1);
    CHECK(text.starts_with("#" + std::to_string(again.hash) + "\n"));
    CHECK(again.ordered.size() == (index == 3 ? 2u : 3u));
    CHECK((again.history.operations[5].completed == trunk.history.operations[5].completed) ==
          (index != 2));
    hashes.insert(again.hash);
  }
  CHECK(hashes.size() == 5);
}

TEST_CASE("why: recording the events leaves the run as it is") {
  CHECK(record_run(sample(unsynced_topic(), 1).scenario, 1).value().outcome.hash ==
        run_scenario(unsynced_topic(), 1).hash);
}

TEST_CASE("why: rewording every sentence of a run leaves its chain as it is") {
  const std::uint64_t seed = seed_that_fails(unsynced_topic(), "lost-write");
  RunRecord record = record_run(sample(unsynced_topic(), seed).scenario, seed).value();
  const auto links = [&] {
    std::vector<std::string> all;
    for (const Violation& violation : record.violations) {
      for (const reports::Cause& cause : causal_chain(record.events, violation))
        all.push_back(std::to_string(cause.at.count()) + " " + cause.id + " " + cause.node + " " +
                      cause.subject);
    }
    return all;
  };
  const std::vector<std::string> before = links();
  REQUIRE(before.size() > 4);
  const auto reword = [](std::string& text) {
    text = "a transaction of group g on orders-7 " + std::to_string(hash_text(text));
  };
  for (RunEvent& event : record.events) reword(event.text);
  for (Violation& violation : record.violations) reword(violation.text);
  CHECK(links() == before);
}

TEST_CASE("why: the chain of a duplicate names the response that was lost") {
  const Scenario scenario = scenario_from(R"(
duration = "600ms"
topic = [{ name = "orders" }]
producer = [{ name = "writer", idempotent = false, every = "50ms", request_timeout = "100ms" }]
fault = [{ at = "200ms", kind = "one_way_partition", node = "broker-0", peer = "writer-0", for = "250ms" }]
checks.forbid = ["duplicate"]
)");
  const Failure found =
      investigate({.scenario = scenario, .seed = seed_that_fails(scenario, "duplicate")}, {})
          .value();
  const auto lost =
      std::ranges::find(found.explanation.chain, "message.lost_response", &reports::Cause::id);
  REQUIRE(lost != found.explanation.chain.end());
  CHECK_THAT(lost->text, Catch::Matchers::Matches(
                             "broker-0 sent a response to Produce .* that writer-0 never got"));
}

TEST_CASE("why: a lost write is decided by the power loss, and needs none of the other faults",
          "[ci]") {
  const Failure failure{.scenario = unsynced_topic(),
                        .seed = seed_that_fails(unsynced_topic(), "lost-write"),
                        .rule = "lost-write"};
  const reports::Explanation found =
      investigate(failure, {.budget = 10min, .jobs = 2, .branches = 5}).value().explanation;
  CHECK(found.complete);
  REQUIRE(found.decided.has_value());
  CHECK(found.decided->from == 700ms);
  CHECK(found.decided->until == 701ms);
  using enum reports::PartExperiment::Need;
  std::vector<reports::PartExperiment::Need> needs;
  for (const reports::PartExperiment& part : found.parts) needs.push_back(part.need);
  CHECK(needs == std::vector{needless, needless, necessary, necessary, needless, necessary});
  std::string chain;
  for (const reports::Cause& cause : found.chain) chain += cause.text + "; ";
  CHECK_THAT(chain,
             Catch::Matchers::Matches("broker-0 lost power with \\d+ records of orders-0 unsynced; "
                                      "([^;]* the file orders-0/[^;]*; )+[^;]* may lack records; "
                                      "broker-0 came back without .* lost; "));
}

TEST_CASE("why: of two interchangeable faults, neither is necessary alone, but one is needed") {
  const auto measure = [](const Scenario& scenario, std::uint32_t, std::uint32_t count) {
    const bool fails = std::ranges::any_of(scenario.faults,
                                           [](const auto& fault) { return fault.at.low != 300ms; });
    return reports::Odds{fails ? count : 0, count};
  };
  const auto parts = try_parts(sample(unsynced_topic(), 1).scenario, 1, measure).parts;
  CHECK(parts[0].need == reports::PartExperiment::Need::either);
  CHECK(parts[0].others == std::vector{parts[2].part});
  CHECK(parts[1].need == reports::PartExperiment::Need::needless);
  CHECK(parts[2].others == std::vector{parts[0].part});
}

TEST_CASE("why: the chance of no failure without a part is that of Fisher's exact test") {
  CHECK(chance_of_none({4, 4}, 4) == Catch::Approx(1.0 / 70));
  CHECK(chance_of_none({4, 16}, 16) == Catch::Approx(1820.0 / 35960));
  CHECK(chance_of_none({0, 16}, 16) == 1);
}

TEST_CASE(
    "why: a rare failure gets more runs, and if it is too rare no part is reported as necessary") {
  using enum reports::PartExperiment::Need;
  const PartExperiments rare = parts_of_rare_failure(10);
  CHECK(rare.whole.failed >= 7);
  CHECK(rare.parts[2].need == necessary);
  CHECK(rare.parts[2].without.runs == rare.whole.runs);
  for (const std::uint32_t period : {100u, 1000u}) {
    const PartExperiments too_rare = parts_of_rare_failure(period);
    CHECK(too_rare.parts[0].need == needless);
    CHECK(too_rare.parts[2].need == unknown);
  }
}

TEST_CASE("why: a step between faults is found to the millisecond, and a flat curve has none") {
  const auto decision_with_step_at = [](Duration step) {
    return decision_in(measure_curve({.end = 10s, .branches = 2},
                                     [&](const std::vector<harness::Branch>& branches) {
                                       std::vector<std::optional<bool>> failed;
                                       for (const harness::Branch& branch : branches)
                                         failed.emplace_back(branch.at >= step);
                                       return failed;
                                     }));
  };
  CHECK(decision_with_step_at(3217ms).value().until == 3217ms);
  CHECK_FALSE(decision_with_step_at(0s).has_value());
}

TEST_CASE("reason: the sentence may change, the variant and the causes may not") {
  const auto outcome = [](std::vector<checkers::Finding> findings) {
    RunResult result;
    result.findings = std::move(findings);
    RunOutcome sent;
    decode(encode(outcome_of(result)), sent);
    return sent;
  };
  const checkers::Finding first{
      .anomaly = "b", .sentence = "orders-0 has no leader", .variant = "leaderless"};
  const Signature signature{"b", outcome({first})};
  CHECK(signature.matches(outcome(
      {{.anomaly = "b", .sentence = "no broker leads it", .variant = "leaderless"}, {"c"}})));
  CHECK_FALSE(signature.matches(
      outcome({{.anomaly = "b", .sentence = first.sentence, .variant = "out-of-sync"}})));
  CHECK_FALSE(signature.matches(outcome({{"a"}, first})));
  CHECK(signature.same_impact(outcome({{"a"}, first})));
}

TEST_CASE("reason: a loss has the same impact whichever rule shows it") {
  const Signature signature{"lost-write", {.failed = {"lost-write"}}};
  CHECK(signature.same_impact({.failed = {"unseen"}}));
  CHECK_FALSE(signature.same_impact({.failed = {"no-progress"}}));
}

TEST_CASE("reason: a failure that needs a known bug is not shrunk to a failure without it") {
  harness::Scenario scenario = unsynced_topic();
  scenario.bugs = {"kip-101"};
  ShrinkOptions options;
  options.run = [](const harness::Scenario& run, std::uint64_t) {
    return run.bugs.empty() && !spec_of(run).producers.empty()
               ? RunOutcome{}
               : RunOutcome{.failed = {"lost-write"}};
  };
  CHECK(shrink(scenario, 1, options).value().needs ==
        std::vector<std::string>{"bug kip-101", "producer writer"});
}

TEST_CASE("reason: shrinking keeps the cluster and the load for which a bound was promised") {
  harness::Scenario scenario = unsynced_topic();
  spec_of(scenario).cluster.brokers = {3, 3};
  ShrinkOptions options;
  options.run = [](const harness::Scenario&, std::uint64_t) {
    return RunOutcome{.failed = {"bound-exceeded"}};
  };
  CHECK(shrink(scenario, 1, options).value().needs ==
        std::vector<std::string>{"value_bytes=2000 of writer", "producer writer", "3 brokers"});
}

TEST_CASE("reason: a shrunk scenario does not fail for being vacuous") {
  ShrinkOptions options;
  options.run = [](const harness::Scenario&, std::uint64_t) {
    return RunOutcome{.failed = {"lost-write", "vacuous"}};
  };
  const Shrunk shrunk = shrink(unsynced_topic(), 1, options).value();
  CHECK(harness::problems_of(shrunk.scenario).empty());
  CHECK(outcome_of_run(shrunk.scenario, 1).failed.empty());
}
