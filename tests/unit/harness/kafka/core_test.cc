#include "harness/systems/broker/liveness/surviving_majority.h"

#include <set>

#include "bare_run.h"
#include "catch2.h"
#include "harness/run/run.h"
#include "harness/scenario/sampling.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/spec.h"

using namespace faultline;
using namespace faultline::harness;

namespace {

Scenario scenario_of(const std::string& text) {
  ReadScenario read = read_scenario(kafka_system(), text, "core");
  for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "core"));
  REQUIRE(read.problems.empty());
  return read.scenario;
}

// Three brokers that are also voters. Brokers 1 and 2 are healthy.
constexpr std::string_view three = R"(duration = "1s"
[cluster]
brokers = 3
[cluster.config]
"min.insync.replicas" = 2
[[topic]]
name = "t"
replication = 3
)";
const Core last_two{.servers = {"broker-1", "broker-2"}, .rest = {"broker-0"}};

struct Partitioned {
  std::vector<std::int32_t> replicas{0, 1, 2};
  std::vector<std::int32_t> isr;
  std::vector<std::int32_t> elr;
};

metadata::ClusterImage image_of(const Partitioned& partition, bool first_is_fenced = true) {
  metadata::ClusterImage image;
  for (const std::int32_t id : {0, 1, 2}) {
    metadata::BrokerRecord broker;
    broker.broker_id = id;
    broker.broker_epoch = id + 1;
    broker.fenced = id == 0 && first_is_fenced;
    REQUIRE(image.apply(broker).has_value());
  }
  const Uuid topic = Uuid::of(1, 1);
  REQUIRE(image.apply(metadata::TopicRecord{.topic_id = topic, .name = "t"}).has_value());
  metadata::PartitionRecord record;
  record.topic_id = topic;
  record.replicas = partition.replicas;
  record.isr = partition.isr;
  record.elr = partition.elr;
  REQUIRE(image.apply(record).has_value());
  return image;
}

std::size_t demanded_of(const Partitioned& partition, const std::string& more = {}) {
  const Scenario scenario = scenario_of(std::string(three) + more);
  sim::World world({});
  BareRun bare(scenario, 1, world);
  const BrokerState& state = bare.state;
  return demanded(state, {}, last_two, image_of(partition)).size();
}

}  // namespace

TEST_CASE(
    "core: it is a bare majority of the voters and of the brokers, and all other servers are "
    "frozen") {
  for (const char* cluster :
       {"brokers = 1", "brokers = 4", "brokers = 5\nvoters = 4", "brokers = 9\nvoters = 5",
        "brokers = 9\nvoters = 1", "brokers = 4\nvoters = 3\ndedicated_controllers = true"}) {
    const Scenario scenario = scenario_of("[cluster]\n" + std::string(cluster) + "\n");
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      INFO(cluster << ", seed " << seed);
      sim::World world({});
      const Core core = sample_core(BareRun(scenario, seed, world).state, {}, nullptr);
      REQUIRE(core.servers.size() + core.rest.size() == server_names(scenario).size());
      for (const std::string& server : core.rest) REQUIRE_FALSE(core.has(server));
      REQUIRE(core.brokers() == broker_names(scenario).size() / 2 + 1);
      std::size_t voters = 0;
      for (const std::string& voter : voter_names(scenario)) voters += core.has(voter) ? 1U : 0U;
      REQUIRE(voters == voter_names(scenario).size() / 2 + 1);
    }
  }
}

TEST_CASE("core: the seed determines which servers are frozen, and how") {
  const Scenario scenario = scenario_of("[cluster]\nbrokers = 3\n");
  std::set<std::vector<std::string>> frozen;
  std::set<Freeze> ways;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    sim::World world({});
    BareRun bare(scenario, seed, world);
    const BrokerState& state = bare.state;
    const Core core = sample_core(state, {}, nullptr);
    REQUIRE(sample_core(state, {}, nullptr).rest == core.rest);
    frozen.insert(core.rest);
    ways.insert(sample_freeze(seed, core.rest.front()));
  }
  REQUIRE(frozen.size() == 3);
  REQUIRE(ways.size() == 4);
}

TEST_CASE(
    "core: a partition must make progress if the core has enough replicas, including a complete "
    "one") {
  REQUIRE(demanded_of({.isr = {0, 1}, .elr = {}}) == 1);
  REQUIRE(demanded_of({.isr = {0}, .elr = {2}}) == 1);
  REQUIRE(demanded_of({.isr = {0}, .elr = {}}) == 0);
  REQUIRE(demanded_of({.isr = {}, .elr = {0}}) == 0);
  // Only one replica is available, but two must acknowledge.
  REQUIRE(demanded_of({.replicas = {0, 1}, .isr = {0, 1}, .elr = {}}) == 0);
  REQUIRE(demanded_of({.replicas = {0, 1}, .isr = {0, 1}, .elr = {}},
                      "config = { \"min.insync.replicas\" = 1 }\n") == 1);
  REQUIRE(demanded_of({.isr = {0}, .elr = {}},
                      "config = { \"unclean.leader.election.enable\" = true }\n") == 1);
}

TEST_CASE("core: the core with the most guarantees is chosen") {
  const Scenario scenario = scenario_of(std::string(three));
  const metadata::ClusterImage image = image_of({.isr = {2}, .elr = {}}, false);
  std::size_t promised = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    sim::World world({});
    promised +=
        sample_core(BareRun(scenario, seed, world).state, {}, &image).has("broker-2") ? 1U : 0U;
  }
  REQUIRE(promised == 20);
}

TEST_CASE("core: its metadata are settled when the frozen brokers are fenced, and no others") {
  REQUIRE(not_settled(last_two, image_of({.isr = {1, 2}, .elr = {}})).empty());
  REQUIRE(not_settled(last_two, image_of({.isr = {1, 2}, .elr = {}}, false)).text.find("frozen") !=
          std::string::npos);
  const Core first_two{.servers = {"broker-0", "broker-1"}, .rest = {"broker-2"}};
  REQUIRE(not_settled(first_two, image_of({.isr = {1, 2}, .elr = {}})).text.find("broker 0") !=
          std::string::npos);
}

TEST_CASE("core: a cluster proves its liveness without the frozen servers, and then with them") {
  const Scenario scenario = scenario_of(
      std::string(three) +
      "[[producer]]\nname = \"writer\"\n[liveness]\ncore = \"majority\"\nmin_demanded = 1\n");
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const RunResult result = run_scenario(scenario, seed);
    INFO(
        (result.findings.empty() ? "" : to_text(result.findings.front().sentence, result.history)));
    REQUIRE(result.outcome == RunResult::Outcome::valid);
    REQUIRE(result.metric("servers_frozen") == 1);
    REQUIRE(result.metric("partitions_demanded") == 1);
    REQUIRE(result.log.vacuity.never_read_to_end.empty());
  }
}

TEST_CASE("core: missing required progress is a failure, and requiring too little is vacuous") {
  // Two of three replicas are available, but all three must acknowledge.
  const std::string has_nothing_pending =
      std::string(three) +
      "config = { \"min.insync.replicas\" = 3 }\n[[producer]]\nname = \"writer\"\n";
  const RunResult vacuous = run_scenario(
      scenario_of(has_nothing_pending + "[liveness]\ncore = \"majority\"\nmin_demanded = 1\n"), 1);
  REQUIRE(vacuous.findings.size() == 1);
  REQUIRE(vacuous.findings.front().anomaly == checkers::anomaly::vacuous);
  // The controller cannot fence a silent broker in so short a time. Under this seed the frozen
  // broker is not killed.
  const std::string hasty =
      std::string(three) +
      "[[producer]]\nname = \"writer\"\n[liveness]\ncore = \"majority\"\nbound = \"1200ms\"\n";
  const RunResult stuck = run_scenario(scenario_of(hasty), 2);
  REQUIRE(stuck.outcome == RunResult::Outcome::liveness);
  REQUIRE(to_text(stuck.findings.front().sentence).find("a majority had healed") !=
          std::string::npos);
}

TEST_CASE("core: sampling picks one kind of core, and never a majority that cannot be determined") {
  const Scenario either = scenario_of("[cluster]\nbrokers = 3\n[liveness]\ncore = \"either\"\n");
  std::set<CoreKind> kinds;
  for (std::uint64_t seed = 1; seed <= 20; ++seed)
    kinds.insert(spec_of(sample(either, seed).scenario).liveness.core);
  REQUIRE(kinds == std::set{CoreKind::all, CoreKind::majority});
  for (const char* text :
       {"[liveness]\ncore = \"majority\"\n[chaos.wipe]\n",
        "[liveness]\ncore = \"either\"\n[[fault]]\nat = \"1s\"\nkind = \"bit_rot\"\n",
        "[liveness]\ncore = \"majority\"\n[[topic]]\nname = \"t\"\n[[admin]]\nname = "
        "\"a\"\nactions = [\"change_voters\"]\n",
        "[liveness]\nmin_demanded = 1\n",
        "[liveness]\ncore = \"majority\"\nwrite_stall = \"1s\"\n"}) {
    const ReadScenario read = read_scenario(kafka_system(), text, "core");
    REQUIRE(read.problems.size() == 1);
    REQUIRE(read.problems.front().path.starts_with("liveness."));
  }
}
