
#include "catch2.h"
#include "harness/run/run.h"
#include "harness/scenario/sampling.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/spec.h"

using namespace faultline;
using namespace faultline::harness;

namespace {

constexpr std::string_view with_groups = R"(duration = "3s"
topic = [{ name = "in", partitions = 4 }, { name = "out", partitions = 2 }]
producer = [{ name = "writer", topics = ["in"] }]
group = [{ name = "readers", count = 2 }]
pipeline = [{ name = "copier", count = 2, to = "out" }]
checks = { min_assignments = 4, min_commits = 30, min_transactions = 15 }
liveness = { ownership = "1500ms" }
)";

Scenario groups_with(const std::vector<std::string>& settings) {
  const ReadScenario read = read_scenario(kafka_system(), with_groups, "groups", settings);
  for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "groups"));
  REQUIRE(read.problems.empty());
  return read.scenario;
}

std::string findings_with(const std::vector<std::string>& settings) {
  const RunResult result = run_scenario(groups_with(settings), 1);
  std::string text;
  for (const checkers::Finding& found : result.findings)
    text += found.anomaly + ": " + to_text(found.sentence, result.history) + "\n";
  return text;
}

}  // namespace

TEST_CASE(
    "groups: without faults, members of each protocol commit, with transactions of each version") {
  const std::string protocol = GENERATE("classic", "cooperative", "consumer");
  const std::string version = GENERATE("1", "2");
  CHECK_THAT(findings_with({"group[0].protocols=['" + protocol + "']",
                            "pipeline[0].protocols=['" + protocol + "']",
                            "pipeline[0].versions=[" + version + "]"}),
             Catch::Matchers::Equals(""));
}

TEST_CASE("groups: they lose nothing while an operator moves their coordinators") {
  const RunResult result = run_scenario(
      groups_with({"cluster.brokers=4", "liveness={}", "checks={}",
                   "admin=[{ name = 'mover', every = '100ms', actions = ['move_coordinator'] }]"}),
      1);
  CHECK(result.findings.empty());
  CHECK(result.omissions.empty());
}

TEST_CASE("groups: a pipeline that aborts everything has tested nothing") {
  CHECK_THAT(findings_with({"pipeline[0].abort=1"}),
             Catch::Matchers::ContainsSubstring("vacuous: transactions were committed 0 times"));
}

TEST_CASE("groups: a group that gets no coordinator owns nothing and makes no progress") {
  const std::string found = findings_with({"cluster.config.max.partitions=6", "liveness.bound=3s"});
  CHECK_THAT(found, Catch::Matchers::ContainsSubstring("unowned-partition") &&
                        Catch::Matchers::ContainsSubstring("group copier had not committed in-0"));
}

TEST_CASE(
    "groups: faults find members and coordinators, and the explicit scenario is the same run") {
  const Scenario scenario = groups_with(
      {R"(fault=[{ at = "1s", kind = "pause", node = "member of readers", for = "10ms" },
      { at = "1s", kind = "reset", node = "coordinator of readers" },
      { at = "1s", kind = "clock_step", node = "transaction coordinator of copier-1" },
      { at = "2s", kind = "kill", when = "producer_ends", node = "actor" }])"});
  const RunResult result = run_scenario(scenario, 1);
  CHECK(result.ordered.size() == 4);
  const ReadScenario again =
      read_scenario(kafka_system(), write_scenario(result.sampled), "groups");
  REQUIRE(again.problems.empty());
  CHECK(run_scenario(again.scenario, 1).hash == result.hash);
}

TEST_CASE(
    "groups: the swarm removes a pipeline's topic with the pipeline, unless a client uses the "
    "topic") {
  const Scenario scenario = groups_with({"swarm=['clients']", "group[0].topics=['out']"});
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    const Scenario sampled = sample(scenario, seed).scenario;
    CHECK(spec_of(sampled).topics.size() ==
          (spec_of(sampled).pipelines.empty() && spec_of(sampled).groups.empty() ? 1 : 2));
  }
}

TEST_CASE("groups: a key without effect and a fault without a target are errors") {
  const std::vector<std::pair<std::string, std::string>> mistakes{
      {"group[0].regex=true", "this setting is for the protocol \"consumer\""},
      {"group[0].protocols=[]", "at least one"},
      {"group[0]={ name = 'g', heartbeat = '2s', session_timeout = '2s' }",
       "less than 'session_timeout'"},
      {"pipeline[0].to=oot", "'out'"},
      {"pipeline[0].topics=['out']", "would read what it writes"},
      {"chaos.kill.node='coordinator of reader'", "'readers'"},
      {"chaos.kill.node='transaction coordinator of copier-2'", "transactional id"},
      {"chaos.stop={ node = 'actor', when = 'member_joins' }", "only to the members of groups"}};
  for (const auto& [setting, message] : mistakes) {
    INFO(setting);
    const ReadScenario read =
        read_scenario(kafka_system(), with_groups, "groups", std::vector{setting});
    REQUIRE(read.problems.size() == 1);
    CHECK_THAT(read.problems.front().message, Catch::Matchers::ContainsSubstring(message));
  }
}
