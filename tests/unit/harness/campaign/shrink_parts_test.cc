#include "harness/shrink/parts.h"

#include <algorithm>

#include "catch2.h"
#include "harness/scenario/sampling.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/spec.h"
#include "scenarios.h"

using namespace faultline;
using namespace faultline::harness;
using harness::Scenario;

namespace {

const Division& division(std::string_view name) {
  static const std::vector<Division> all = divisions_of(kafka_system());
  const Division* found = find_division(all, name);
  REQUIRE(found != nullptr);
  return *found;
}

// Returns the scenario without the parts at these indices.
Scenario without(std::string_view name, const Scenario& scenario,
                 const std::vector<std::size_t>& indexes) {
  std::vector<bool> out(division(name).count(scenario));
  for (const std::size_t index : indexes) out.at(index) = true;
  return division(name).without(scenario, out);
}

Scenario cluster_scenario() {
  return harness::scenario_from(R"(
duration = "9s"
buggify = true
[cluster]
brokers = 4
dedicated_controllers = true
[cluster.config]
"min.insync.replicas" = 2
[[topic]]
name = "orders"
partitions = 3
[[topic]]
name = "events"
[[producer]]
name = "writer"
count = 3
keys = 5
[[admin]]
name = "mover"
actions = ["reassign", "preferred_leader"]
[[fault]]
at = "1s"
kind = "kill"
node = "broker-2"
restart_after = "1s"
[[fault]]
at = "2s"
kind = "partition"
node = "broker-3"
peer = "writer-2"
for = "1s"
[[fault]]
at = "3s"
kind = "kill"
node = "leader of orders-2"
restart_after = "1s"
)");
}

}  // namespace

TEST_CASE("shrink: removing a broker renumbers the later brokers and their faults") {
  const Scenario smaller = without("servers", cluster_scenario(), {1});
  CHECK(spec_of(smaller).cluster.brokers == harness::Range<std::int64_t>{3, 3});
  CHECK(smaller.faults[0].node == "broker-1");
  CHECK(smaller.faults[1].node == "broker-2");
  CHECK(harness::problems_of(smaller).empty());
}

TEST_CASE("shrink: a node that a fault hits cannot be left out without the fault") {
  CHECK_FALSE(harness::problems_of(without("servers", cluster_scenario(), {2})).empty());
  CHECK_FALSE(harness::problems_of(without("clients", cluster_scenario(), {2})).empty());
  CHECK_FALSE(harness::problems_of(without("partitions", cluster_scenario(), {2})).empty());
}

TEST_CASE("shrink: dedicated controllers are removed one by one, except the last") {
  const Scenario one = without("servers", cluster_scenario(), {4, 5});
  CHECK(harness::voter_names(one) == std::vector<std::string>{"controller-1000"});
  CHECK(without("servers", one, {4}) == one);
  CHECK(without("servers", cluster_scenario(), {0, 1, 2, 3}) == cluster_scenario());
}

TEST_CASE(
    "shrink: a topic is removed with its last partition, and a client group with its last node") {
  const Scenario fewer = without("partitions", cluster_scenario(), {0, 1, 3});
  REQUIRE(spec_of(fewer).topics.size() == 1);
  CHECK(spec_of(fewer).topics[0].partitions.low == 1);
  CHECK(fewer.faults[2].node == "leader of orders-0");
  const Scenario alone = without("clients", cluster_scenario(), {0, 3});
  CHECK(spec_of(alone).admins.empty());
  CHECK(spec_of(alone).producers[0].count == 2);
  CHECK(alone.faults[1].peer == "writer-1");
}

TEST_CASE("shrink: a removed setting gets its default value") {
  std::vector<std::string> keys;
  for (const Setting& setting : settings_of(cluster_scenario()))
    keys.push_back(setting.owner + " " + setting.key + " " + setting.value);
  CHECK(keys == std::vector<std::string>{" buggify true", "cluster dedicated_controllers true",
                                         "cluster.config min.insync.replicas 2", "writer keys 5",
                                         "mover actions reassign",
                                         "mover actions preferred_leader"});
  const Scenario smaller = without("settings", cluster_scenario(), {0, 2, 5});
  CHECK_FALSE(smaller.buggify);
  CHECK(spec_of(smaller).cluster.config.empty());
  CHECK(spec_of(smaller).producers[0].keys == 5);
  CHECK(spec_of(smaller).admins[0].actions == std::vector{harness::AdminAction::reassign});
  CHECK(spec_of(without("settings", cluster_scenario(), {4, 5})).admins[0].actions ==
        harness::Admin{}.actions);
}

TEST_CASE("shrink: fewer replicas give a weaker guarantee if a fault destroys records on a disk") {
  Scenario fewer = cluster_scenario();
  spec_of(fewer).cluster.config.clear();
  CHECK(kafka_system().shrinking().may_shrink_to(fewer, cluster_scenario(), "lost-write"));
  fewer.faults[0].kind = harness::FaultKind::lying_flush;
  CHECK_FALSE(kafka_system().shrinking().may_shrink_to(fewer, cluster_scenario(), "lost-write"));
  fewer.faults[0].kind = harness::FaultKind::power_loss;
  CHECK(kafka_system().shrinking().may_shrink_to(fewer, cluster_scenario(), "lost-write"));
  spec_of(fewer).topics[0].config["flush.messages"] = {"1000"};
  CHECK_FALSE(kafka_system().shrinking().may_shrink_to(fewer, cluster_scenario(), "lost-write"));
}
