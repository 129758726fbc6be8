#include "harness/scenario/sampling.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "catch2.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/spec.h"

using namespace faultline;
using namespace faultline::harness;

namespace {

Scenario stormy() {
  constexpr std::string_view text = R"(duration = "60s"
swarm = ["knobs"]
[[topic]]
name = "t"
[[producer]]
name = "writer"
count = 3
[[consumer]]
name = "reader"
[chaos.power_loss]
every = "5s"
[chaos.reset]
every = "3s"
peer = "clients"
[chaos.slow_disk]
every = "10s"
[[fault]]
at = ["1s", "9s"]
kind = "clock_step"
[[fault]]
at = "20s"
kind = "kill"
[knobs]
"log.segment.bytes" = [4096, 65536]
"log.flush.interval.messages" = { one_of = [1, 10] }
)";
  ReadScenario read = read_scenario(kafka_system(), text, "stormy");
  for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "stormy"));
  REQUIRE(read.problems.empty());
  return read.scenario;
}

const FaultSpec* find(const Scenario& scenario, std::string_view id) {
  const auto found = std::find_if(scenario.faults.begin(), scenario.faults.end(),
                                  [&](const FaultSpec& f) { return f.id == id; });
  return found == scenario.faults.end() ? nullptr : &*found;
}

}  // namespace

TEST_CASE(
    "sampling: the faults of a run are explicit, in order of time, within the workload, and "
    "complete") {
  const Scenario sampled = sample(stormy(), 7).scenario;
  REQUIRE(sampled.faults.size() > 20);
  REQUIRE(sampled.chaos == Chaos{});
  REQUIRE(spec_of(sampled).knobs.empty());
  for (std::size_t i = 0; i < sampled.faults.size(); ++i) {
    const FaultSpec& fault = sampled.faults[i];
    REQUIRE(fault.at.low == fault.at.high);
    REQUIRE(fault.at.low < 60s);
    if (i > 0) REQUIRE(sampled.faults[i - 1].at.low <= fault.at.low);
    REQUIRE_FALSE(fault.node.empty());
    REQUIRE(fault.restart_after.has_value() == info_of(fault.kind).restart_after.has_value());
    REQUIRE(fault.lasts.has_value() == info_of(fault.kind).lasts.has_value());
  }
}

TEST_CASE("sampling: a sampled scenario is a valid file, and sampling it again changes nothing") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const Scenario sampled = sample(stormy(), seed).scenario;
    const ReadScenario read = read_scenario(kafka_system(), write_scenario(sampled), "stormy");
    for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "stormy"));
    REQUIRE(read.problems.empty());
    REQUIRE(read.scenario == sampled);
    REQUIRE(sample(sampled, seed).scenario == sampled);
  }
}

TEST_CASE("sampling: seeds differ") {
  REQUIRE_FALSE(sample(stormy(), 1).scenario == sample(stormy(), 2).scenario);
}

TEST_CASE("sampling: a broker is never cut off from itself") {
  const ReadScenario read = read_scenario(kafka_system(), R"(duration = "60s"
[cluster]
brokers = 3
[[topic]]
name = "t"
[[producer]]
name = "writer"
[chaos.partition]
every = "2s"
peer = "brokers"
)",
                                          "cuts");
  REQUIRE(read.problems.empty());
  std::size_t cuts = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    for (const FaultSpec& fault : sample(read.scenario, seed).scenario.faults) {
      REQUIRE(fault.node != fault.peer);
      ++cuts;
    }
  }
  REQUIRE(cuts > 200);
}

TEST_CASE(
    "sampling: a fault without a target under a seed is dropped, and the result is a valid file") {
  const ReadScenario read = read_scenario(kafka_system(), R"(duration = "10s"
[cluster]
brokers = [1, 3]
[[topic]]
name = "t"
[[producer]]
name = "writer"
[[fault]]
at = "1s"
kind = "kill"
node = "broker-2"
[[fault]]
at = "2s"
kind = "partition"
peer = "brokers"
[[fault]]
at = "3s"
kind = "split"
[[fault]]
at = "4s"
kind = "kill"
node = "follower of t-0"
)",
                                          "cuts");
  for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "cuts"));
  REQUIRE(read.problems.empty());
  std::set<std::pair<std::int64_t, std::size_t>> sampled;
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    const Scenario one = sample(read.scenario, seed).scenario;
    sampled.emplace(spec_of(one).cluster.brokers.high, one.faults.size());
    REQUIRE(read_scenario(kafka_system(), write_scenario(one), "cuts").problems.empty());
  }
  REQUIRE(sampled == std::set<std::pair<std::int64_t, std::size_t>>{{1, 1}, {2, 3}, {3, 4}});
}

TEST_CASE("sampling: removing a fault family does not affect other families") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const Scenario whole = sample(stormy(), seed).scenario;
    Scenario less = stormy();
    less.chaos.families.erase("power_loss");
    const Scenario without = sample(less, seed).scenario;
    for (const FaultSpec& fault : without.faults) {
      const FaultSpec* same = find(whole, fault.id);
      REQUIRE(same != nullptr);
      REQUIRE(*same == fault);
    }
    REQUIRE(without.faults.size() < whole.faults.size());
  }
}

TEST_CASE("sampling: removing an explicit fault affects no other fault, even of the same kind") {
  Scenario whole = stormy();
  whole.faults.push_back(whole.faults.back());
  whole.faults.back().at = {21s, 25s};
  Scenario less = whole;
  less.faults.erase(less.faults.begin());
  const Scenario a = sample(whole, 3).scenario;
  const Scenario b = sample(less, 3).scenario;
  REQUIRE(b.faults.size() + 1 == a.faults.size());
  for (const FaultSpec& fault : b.faults) {
    REQUIRE(find(a, fault.id) != nullptr);
    REQUIRE(*find(a, fault.id) == fault);
  }
}

TEST_CASE("sampling: taking a client away moves only the faults that hit it") {
  std::size_t of_the_client = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const Scenario whole = sample(stormy(), seed).scenario;
    Scenario less = stormy();
    spec_of(less).producers[0].count = 2;
    const Scenario without = sample(less, seed).scenario;
    REQUIRE(whole.faults.size() == without.faults.size());
    for (std::size_t i = 0; i < whole.faults.size(); ++i) {
      if (whole.faults[i].peer == "writer-2") {
        ++of_the_client;
      } else {
        REQUIRE(whole.faults[i] == without.faults[i]);
      }
    }
  }
  REQUIRE(of_the_client > 20);
}

TEST_CASE(
    "sampling: the swarm toggles each family, knob and client independently, and reports its "
    "choices") {
  Scenario scenario = stormy();
  scenario.swarm = {SwarmGroup::chaos, SwarmGroup::knobs, SwarmGroup::clients};
  std::size_t with_power_loss = 0;
  std::size_t with_both = 0;
  std::size_t with_reader = 0;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const SampledScenario sampled = sample(scenario, seed);
    const bool power_loss = find(sampled.scenario, "power_loss-0") != nullptr;
    const bool reset = find(sampled.scenario, "reset-0") != nullptr;
    const auto& mask = sampled.mask;
    REQUIRE(power_loss ==
            (std::find(mask.begin(), mask.end(), "chaos.power_loss off") == mask.end()));
    REQUIRE(spec_of(sampled.scenario).producers.size() == 1);
    with_power_loss += power_loss ? 1 : 0;
    with_both += power_loss && reset ? 1 : 0;
    with_reader += spec_of(sampled.scenario).consumers.size();
  }
  REQUIRE(with_power_loss > 70);
  REQUIRE(with_power_loss < 130);
  REQUIRE(with_both > 25);
  REQUIRE(with_both < 75);
  REQUIRE(with_reader > 70);
  REQUIRE(with_reader < 130);
}

TEST_CASE("sampling: the swarm toggles buggify, and the sampled scenario records the choice") {
  Scenario scenario = stormy();
  scenario.buggify = true;
  REQUIRE(sample(scenario, 1).scenario.buggify);  // This swarm toggles only knobs.
  scenario.swarm = {SwarmGroup::code};
  std::size_t with_buggify = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const Scenario sampled = sample(scenario, seed).scenario;
    REQUIRE_FALSE(sampled.random_schedule);
    REQUIRE(sample(sampled, seed).scenario.buggify == sampled.buggify);
    with_buggify += sampled.buggify ? 1 : 0;
  }
  REQUIRE(with_buggify > 30);
  REQUIRE(with_buggify < 70);
}

TEST_CASE("sampling: a knob's value is in the broker's configuration of the run") {
  Scenario scenario = stormy();
  scenario.swarm.clear();
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const Scenario sampled = sample(scenario, seed).scenario;
    const std::int64_t bytes =
        std::stoll(spec_of(sampled).cluster.config.at("log.segment.bytes").text);
    REQUIRE(bytes >= 4096);
    REQUIRE(bytes <= 65536);
    const std::string flush =
        spec_of(sampled).cluster.config.at("log.flush.interval.messages").text;
    REQUIRE((flush == "1" || flush == "10"));
  }
}

TEST_CASE("sampling: no seed cuts the core to a majority while an admin changes the voters") {
  Scenario scenario = stormy();
  spec_of(scenario).liveness.core = CoreKind::either;
  scenario.swarm.clear();
  spec_of(scenario).admins.push_back({.name = "operator", .actions = {AdminAction::change_voters}});
  std::size_t cut = 0;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const Scenario sampled = sample(scenario, seed).scenario;
    const bool majority = spec_of(sampled).liveness.core == CoreKind::majority;
    REQUIRE(spec_of(sampled).admins.size() ==
            (majority ? spec_of(scenario).admins.size() - 1 : spec_of(scenario).admins.size()));
    cut += majority ? 1 : 0;
  }
  REQUIRE(cut > 10);
  REQUIRE(cut < 40);
}

TEST_CASE("sampling: seeds have clusters of different shapes") {
  Scenario scenario = stormy();
  spec_of(scenario).cluster.brokers = {2, 5};
  spec_of(scenario).cluster.voters = {1, 3};
  spec_of(scenario).cluster.dedicated_controllers = {false, true};
  spec_of(scenario).cluster.racks = {0, 2};
  spec_of(scenario).topics.front().partitions = {1, 3};
  std::set<std::tuple<std::int64_t, bool, std::int64_t, std::int64_t>> shapes;
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
    const Scenario sampled = sample(scenario, seed).scenario;
    const Cluster& cluster = spec_of(sampled).cluster;
    REQUIRE(cluster.racks.low == cluster.racks.high);
    REQUIRE(cluster.dedicated_controllers.low == cluster.dedicated_controllers.high);
    shapes.emplace(cluster.brokers.high, cluster.dedicated_controllers.high, cluster.racks.high,
                   spec_of(sampled).topics.front().partitions.high);
  }
  REQUIRE(shapes.size() == 4 * 2 * 3 * 3);
}
