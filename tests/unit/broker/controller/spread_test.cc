// Tests properties of replica placement and reassignment plans, on clusters of many shapes.
#include "broker/client/admin/move_plan.h"
#include "broker/controller/placement.h"
#include "cluster_fixture.h"

using namespace faultline;
using namespace faultline::controller;
using namespace faultline::controller::testing;
using client::Assignment;
using client::ClusterLayout;

namespace {

using Tallies = std::map<BrokerId, std::int64_t>;

/// Returns the difference between the highest and the lowest count among `brokers`.
std::int64_t spread(Tallies counts, const std::set<BrokerId>& brokers) {
  const auto [least, most] =
      std::ranges::minmax(brokers, {}, [&](BrokerId id) { return counts[id]; });
  return counts[most] - counts[least];
}

Tallies count_replicas(const Assignment& partitions, bool only_leaders = false) {
  Tallies counts;
  for (const auto& [name, replicas] : partitions) {
    for (const BrokerId id : replicas)
      counts[id] += !only_leaders || id == replicas.front() ? 1 : 0;
  }
  return counts;
}

std::size_t racks_under(const ClusterLayout& layout, const Ids& replicas) {
  std::set<std::string> racks;
  for (const BrokerId id : replicas) racks.insert(layout.racks.at(id));
  return racks.size();
}

/// Places replicas on random brokers, leaving the last few brokers empty.
ClusterLayout sample_layout(RandomStream& random, std::uint64_t racks) {
  ClusterLayout layout;
  const auto brokers = static_cast<BrokerId>(4 + random.below(7));
  for (BrokerId id = 0; id < brokers; ++id) {
    layout.serving.insert(id);
    layout.racks[id] = std::to_string(random.below(racks));
  }
  Ids old(layout.serving.begin(),
          std::next(layout.serving.begin(),
                    3 + static_cast<int>(random.below(layout.serving.size() - 2))));
  for (const char* topic : {"a", "b", "c"}) {
    const auto replication = static_cast<std::ptrdiff_t>(1 + random.below(3));
    for (auto index = static_cast<std::int32_t>(random.below(30)); index >= 0; --index) {
      random.shuffle(std::span(old));
      layout.partitions[{topic, index}] = Ids(old.begin(), old.begin() + replication);
    }
  }
  return layout;
}

/// Applies a plan and checks the invariants of all plans. Returns the number of replicas copied.
std::int64_t apply_plan(ClusterLayout& layout, const Assignment& plan) {
  std::int64_t copies = 0;
  for (const auto& [name, replicas] : plan) {
    Ids& before = layout.partitions.at(name);
    REQUIRE(replicas != before);
    REQUIRE(std::set(replicas.begin(), replicas.end()).size() == before.size());
    for (const BrokerId id : replicas) copies += metadata::contains(before, id) ? 0 : 1;
    before = replicas;
  }
  return copies;
}

}  // namespace

TEST_CASE(
    "placement: the leaderships and the replicas of a dead broker spread evenly over the brokers "
    "that racks allow") {
  const std::vector<std::pair<int, int>> shapes{{3, 1}, {4, 1}, {5, 1}, {7, 1}, {12, 1},
                                                {6, 2}, {6, 3}, {9, 3}, {8, 4}};
  RandomStream random(1);
  for (const auto& [brokers, racks] : shapes) {
    Cluster cluster;
    std::set<BrokerId> all;
    for (BrokerId id = 0; id < brokers; ++id) {
      cluster.join(id, std::to_string(id % racks));
      all.insert(id);
    }
    for (int round = 0; round < 10; ++round) {
      const auto partitions = static_cast<std::int32_t>(1 + random.below(300));
      const auto replication = static_cast<std::int32_t>(2 + random.below(2));
      INFO(brokers << " brokers, " << racks << " racks, " << partitions << " partitions of "
                   << replication);
      const std::vector<Ids> placed =
          place_replicas(cluster.image(), partitions, replication, random).value();
      Tallies leaders;
      Tallies load;
      std::map<BrokerId, Tallies> successors;
      std::map<BrokerId, Tallies> shared;
      for (const Ids& replicas : placed) {
        std::set<int> used;
        ++leaders[replicas[0]];
        ++successors[replicas[0]][replicas[1]];
        for (const BrokerId id : replicas) {
          used.insert(id % racks);
          ++load[id];
          for (const BrokerId other : replicas) ++shared[id][other];
        }
        REQUIRE(std::ssize(used) == std::min(racks, replication));
        REQUIRE(std::ssize(std::set(replicas.begin(), replicas.end())) == replication);
      }
      CHECK(spread(leaders, all) <= 1);
      CHECK(spread(load, all) <= 4);
      for (const BrokerId dead : all) {
        std::set<BrokerId> others = all;
        std::erase_if(others, [&, count = racks](BrokerId id) {
          return id == dead || (count > 1 && id % count == dead % count);
        });
        CHECK(spread(successors[dead], others) <= 1);
        CHECK(spread(shared[dead], others) <= 4);
      }
    }
  }
}

TEST_CASE("plans: without racks, balancing evens out replicas and leaders with the fewest copies") {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    INFO("seed " << seed);
    RandomStream random(seed);
    ClusterLayout layout = sample_layout(random, 1);
    Tallies before = count_replicas(layout.partitions);
    const std::int64_t copies = apply_plan(layout, plan_balance(layout));
    Tallies now = count_replicas(layout.partitions);
    CHECK(spread(now, layout.serving) <= 1);
    std::int64_t gained = 0;
    for (const BrokerId id : layout.serving)
      gained += std::max<std::int64_t>(now[id] - before[id], 0);
    CHECK(copies == gained);
    Tallies leaders = count_replicas(layout.partitions, true);
    for (const auto& [name, replicas] : layout.partitions) {
      for (const BrokerId id : replicas) REQUIRE(leaders[replicas.front()] <= leaders[id] + 1);
    }
    CHECK(plan_balance(layout).empty());
  }
}

TEST_CASE(
    "plans: balancing spreads each partition over as many racks as possible, and evens out the "
    "brokers of each rack") {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    INFO("seed " << seed);
    RandomStream random(seed);
    ClusterLayout layout = sample_layout(random, 2 + seed % 3);
    apply_plan(layout, plan_balance(layout));
    std::map<std::string, std::set<BrokerId>> racks;
    for (const auto& [id, rack] : layout.racks) racks[rack].insert(id);
    for (const auto& [name, replicas] : layout.partitions)
      REQUIRE(racks_under(layout, replicas) == std::min(racks.size(), replicas.size()));
    for (const auto& [rack, brokers] : racks)
      CHECK(spread(count_replicas(layout.partitions), brokers) <= 1);
    CHECK(plan_balance(layout).empty());
  }
}

TEST_CASE("plans: draining a broker copies only its replicas, and keeps each partition's racks") {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    INFO("seed " << seed);
    RandomStream random(seed);
    const ClusterLayout before = sample_layout(random, 1 + seed % 3);
    ClusterLayout layout = before;
    const Assignment plan = plan_drain(before, {0}, false).value();
    CHECK(apply_plan(layout, plan) == count_replicas(before.partitions)[0]);
    CHECK(count_replicas(layout.partitions)[0] == 0);
    const std::size_t racks_left =
        racks_under(layout, Ids(std::next(layout.serving.begin()), layout.serving.end()));
    for (const auto& [name, replicas] : plan) {
      REQUIRE(metadata::contains(before.partitions.at(name), 0));
      REQUIRE(racks_under(layout, replicas) >=
              std::min(racks_under(layout, before.partitions.at(name)), racks_left));
    }
  }
}

TEST_CASE("plans: a drain of an even cluster leaves it even") {
  Cluster cluster;
  ClusterLayout layout;
  for (BrokerId id = 0; id < 6; ++id) {
    cluster.join(id);
    layout.serving.insert(id);
  }
  RandomStream random(3);
  const std::vector<Ids> placed = place_replicas(cluster.image(), 120, 3, random).value();
  for (std::size_t i = 0; i < placed.size(); ++i)
    layout.partitions[{"t", static_cast<std::int32_t>(i)}] = placed[i];
  apply_plan(layout, plan_drain(layout, {0}, false).value());
  CHECK(spread(count_replicas(layout.partitions), {1, 2, 3, 4, 5}) <= 2);
  CHECK(spread(count_replicas(layout.partitions, true), {1, 2, 3, 4, 5}) <= 1);
}

TEST_CASE(
    "plans: without a spare broker, a drain fails or, if allowed, drops the replica unless it is "
    "the last") {
  const ClusterLayout layout{.partitions = {{{"t", 0}, {3, 1, 2}}}, .racks = {}, .serving = {1, 2}};
  CHECK_FALSE(plan_drain(layout, {3}, false).has_value());
  CHECK(plan_drain(layout, {3}, true)->at({"t", 0}) == Ids{1, 2});
  CHECK_FALSE(plan_drain(layout, {1, 2, 3}, true).has_value());
}

TEST_CASE(
    "controller: a topic without a replication factor gets a replica for each broker, three at "
    "most") {
  const auto replication_in = [](Cluster& cluster) {
    NewTopic topic;
    topic.name = "t";
    return cluster.controller.create_topic(topic, true)->replication;
  };
  Cluster cluster;
  for (BrokerId id = 1; id <= 4; ++id) {
    cluster.join(id);
    CHECK(replication_in(cluster) == std::min(id, 3));
  }
  cluster.fall_silent(1);
  cluster.fall_silent(2);
  CHECK(replication_in(cluster) == 3);

  ControllerConfig config = test_config();
  config.default_replication = 1;
  Cluster stated(config);
  for (const BrokerId id : {1, 2, 3}) stated.join(id);
  CHECK(replication_in(stated) == 1);
}
