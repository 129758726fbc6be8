// The page of a campaign can name a rule as held or as never exercised only if a run counts it.
#include <catch2/catch.hpp>
#include <set>

#include "harness/run/run.h"
#include "scenarios.h"

namespace faultline::harness {
namespace {

TEST_CASE(
    "examined: a run of the Kafka system has a count for each rule of its checkers, under a noun "
    "of its own") {
  const RunResult result = run_scenario(
      scenario_from("duration = '1s'\ntopic = [{ name = 't' }]\nproducer = [{ name = 'p' }]"), 1);
  std::set<std::string> nouns;
  // it excuses a loss, and is no promise
  std::set<std::string> counted{std::string(checkers::anomaly::lost_beyond_bound)};
  for (const checkers::Examined& set : result.examined) {
    CHECK(nouns.insert(set.noun).second);
    counted.insert(set.rules.begin(), set.rules.end());
  }
  const std::set<std::string_view> of_kafka{"quorum",     "metadata", "access", "coordinators",
                                            "controller", "replicas", "log"};
  for (const checkers::Rule& rule : checkers::all_rules()) {
    CAPTURE(rule.anomaly);
    CHECK((!of_kafka.contains(rule.checker) || counted.contains(std::string(rule.anomaly))));
  }
}

}  // namespace
}  // namespace faultline::harness
