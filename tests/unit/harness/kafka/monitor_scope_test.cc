// Tests that the monitors find the same, at the same times, whether they check what has changed or
// everything.
#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "catch2.h"
#include "harness/run/run.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/deployment.h"
#include "harness/systems/broker/system.h"
#include "tier.h"

using namespace faultline;
using namespace faultline::harness;

namespace {

struct ScopedRun {
  RunResult result;
  std::vector<std::set<std::uint64_t>> abstract_states;  // Those of each tick.
  std::vector<std::string> metadata_events;
};

Scenario scoped_scenario(std::string_view text) {
  const ReadScenario read = read_scenario(kafka_system(), text, "scope");
  REQUIRE(read.problems.empty());
  return read.scenario;
}

std::vector<ScenarioFile> built_in_under(std::string_view prefix) {
  std::vector<ScenarioFile> files;
  for (const ScenarioFile& file : kafka_system().catalog().scenarios) {
    if (file.path.starts_with(prefix)) files.push_back(file);
  }
  REQUIRE_FALSE(files.empty());
  return files;
}

ScopedRun run_in_scope(const Scenario& scenario, std::uint64_t seed, MonitorScope scope) {
  ScopedRun seen;
  RunOptions options;
  options.deploy = [scope](Run& run) { return deploy_simulated_brokers(run, scope); };
  options.on_tick = [&](const Run&, const Deployment& deployment) {
    const std::vector<std::uint64_t> states = deployment.abstract_states();
    seen.abstract_states.emplace_back(states.begin(), states.end());
  };
  options.on_event = [&](const RunEvent& event) {
    if (event.kind == "metadata.partition") seen.metadata_events.push_back(event.text);
  };
  seen.result = run_scenario(scenario, seed, options);
  return seen;
}

std::vector<std::string> timed_findings(const RunResult& result) {
  std::vector<std::string> lines;
  for (const checkers::AnomalyCount& count : result.counts)
    lines.push_back(count.anomaly + " times " + std::to_string(count.count));
  for (const checkers::Finding& finding : result.findings) {
    const Time at = finding.seen.value_or(checkers::Sighting()).at;
    lines.push_back(finding.anomaly + "/" + finding.variant + " at " +
                    std::to_string(at.time_since_epoch().count()) + ": " +
                    to_text(finding.sentence, result.history));
  }
  return lines;
}

// An exemption counts as applied too.
std::set<std::string> applied_rules(const RunResult& result) {
  std::set<std::string> nouns;
  for (const checkers::Examined& examined : result.examined) {
    if (examined.count > 0) nouns.insert(examined.noun);
  }
  return nouns;
}

/// Returns the result of the run that has checked only the changes.
RunResult compare_scopes(const Scenario& scenario, std::uint64_t seed) {
  INFO("seed " << seed);
  ScopedRun changes = run_in_scope(scenario, seed, MonitorScope::changes);
  const ScopedRun everything = run_in_scope(scenario, seed, MonitorScope::everything);
  CHECK(changes.result.hash == everything.result.hash);
  CHECK(timed_findings(changes.result) == timed_findings(everything.result));
  CHECK(applied_rules(changes.result) == applied_rules(everything.result));
  CHECK(changes.abstract_states == everything.abstract_states);
  CHECK(changes.metadata_events == everything.metadata_events);
  return std::move(changes.result);
}

/// Compares one seed after the other, and returns whether one of them has shown the bug.
bool compare_until_found(const ScenarioFile& file, std::uint64_t seeds_max) {
  INFO(file.path);
  const Scenario scenario = scoped_scenario(file.text);
  for (std::uint64_t seed = 1; seed <= seeds_max; ++seed) {
    if (std::ranges::contains(compare_scopes(scenario, seed).findings, scenario.expect.finding,
                              &checkers::Finding::anomaly))
      return true;
  }
  return false;
}

void compare_seeds(std::string_view prefix, std::uint64_t seeds) {
  for (const ScenarioFile& file : built_in_under(prefix)) {
    INFO(file.path);
    const Scenario scenario = scoped_scenario(file.text);
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) compare_scopes(scenario, seed);
  }
}

}  // namespace

TEST_CASE("monitor scope: an idle replica costs the same few checks, however long the run is") {
  constexpr std::uint64_t idle_replicas = 3 * 8;
  const auto checks_in = [](const std::string& duration, MonitorScope scope) {
    const Scenario scenario = scoped_scenario("duration = \"" + duration + R"("
      cluster.brokers = 3
      topic = [{ name = "orders" }, { name = "idle", partitions = 8 }]
      producer = [{ name = "writer", topics = ["orders"], every = "1s" }]
    )");
    const RunResult result = run_in_scope(scenario, 1, scope).result;
    REQUIRE(result.outcome == RunResult::Outcome::valid);
    return result.metric("monitor_checks");
  };
  const auto checks_of_two_more_seconds = [&](MonitorScope scope) {
    return checks_in("4s", scope) - checks_in("2s", scope);
  };
  CHECK(checks_of_two_more_seconds(MonitorScope::changes) < 2 * idle_replicas);
  CHECK(checks_of_two_more_seconds(MonitorScope::everything) > 15 * idle_replicas);
}

TEST_CASE("monitor scope: some known bugs and random seeds give the same findings", "[ci]") {
  for (const std::string bug :
       {"kip-101", "kip-903", "kip-966", "kafka-0.8", "kafka-14402", "kafka-16352"})
    CHECK(compare_until_found(built_in_under("known-bugs/" + bug + ".toml").front(), 20));
  compare_seeds("random.toml", 2);
}

TEST_CASE("monitor scope: all known bugs give the same findings", "[nightly]") {
  for (const ScenarioFile& file : built_in_under("known-bugs/")) {
    INFO(file.path);
    CHECK(compare_until_found(file, 1000));
  }
}

TEST_CASE("monitor scope: the profiles of the hunt give the same findings", "[nightly]") {
  compare_seeds("random.toml", for_this_tier(60U));
  compare_seeds("hunt/", for_this_tier(5U));
}
