// A campaign's page can report that a rule held, or was never exercised, only if runs count the
// rule's checks.
#include <set>

#include "catch2.h"
#include "checkers/coordination/rules.h"
#include "harness/run/run.h"
#include "scenarios.h"

namespace faultline::harness {
namespace {

TEST_CASE(
    "examined: a Kafka run has a count for each checker rule, and each count has a distinct noun") {
  const RunResult result = run_scenario(
      scenario_from("duration = '1s'\ntopic = [{ name = 't' }]\nproducer = [{ name = 'p' }]"), 1);
  std::set<std::string> nouns;
  // This anomaly excuses a loss, and is not a guarantee.
  std::set<std::string> counted{std::string(checkers::anomaly::lost_beyond_bound)};
  // Another test may have registered ZooKeeper's rules.
  for (const checkers::Rule& rule : coordination::rules) counted.emplace(rule.anomaly);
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
