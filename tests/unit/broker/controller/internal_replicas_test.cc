// Tests that the coordinators' topics get their replicas when brokers join.
#include <map>
#include <set>

#include "broker/controller/reassignment.h"
#include "broker/metadata/topic_name.h"
#include "cluster_fixture.h"

using namespace faultline;
using namespace faultline::controller;
using namespace faultline::controller::testing;

namespace {

struct GrowingCluster : Cluster {
  static ControllerConfig growing_to(std::int32_t factor, bool is_alone) {
    ControllerConfig config = test_config();
    config.offsets_replication = config.transactions_replication = factor;
    config.is_alone = is_alone;
    return config;
  }

  explicit GrowingCluster(std::int32_t factor = -1, bool is_alone = false)
      : Cluster(growing_to(factor, is_alone)) {
    join(1);
  }

  TopicIdPartition create(std::string_view name = metadata::offsets_topic,
                          std::int32_t factor = -1) {
    NewTopic wanted;
    wanted.name = name;
    wanted.partitions = partitions;
    wanted.replication = factor;
    const Uuid id = controller.create_topic(wanted, false)->id;
    commit();
    return {id, 0};
  }

  void tick() {
    controller.tick(now);
    commit();
  }

  void catch_up(const TopicIdPartition& id) {
    Ids active = at(id).replicas;
    std::erase_if(active, [&](BrokerId broker) { return !image().active(broker); });
    if (at(id).leader != no_broker) static_cast<void>(alter(isr_change(id, active)));
  }

  void settle(const TopicIdPartition& first) {
    for (int round = 0; round < 3; ++round) {
      tick();
      for (std::int32_t index = 0; index < partitions; ++index) catch_up({first.topic_id, index});
    }
  }

  /// The next controller knows only a snapshot.
  void change_controller() {
    controller.lead(now, *ClusterImage::from_snapshot(replayed.snapshot()));
    commit();
  }

  static constexpr std::int32_t partitions = 4;
};

/// Takes random steps, and checks each tick against what the operator has asked for.
class GrowthModel {
 public:
  explicit GrowthModel(std::uint64_t seed) : random_(seed) {}

  void step() {
    const auto broker = static_cast<BrokerId>(random_.between(1, brokers));
    const TopicIdPartition id{first_.topic_id,
                              static_cast<std::int32_t>(random_.below(GrowingCluster::partitions))};
    switch (random_.below(8)) {
      case 0:
      case 1: start(broker); break;
      case 2: cluster_.controller.departed(broker, cluster_.epochs[broker]); break;
      case 3: cluster_.change_controller(); break;
      case 4: move_off_active_broker(id, broker); break;
      case 5: cancel(id); break;
      default: cluster_.catch_up(id); break;
    }
    cluster_.commit();
    check_tick();
  }

  void check_end() {
    for (BrokerId broker = 1; broker <= brokers; ++broker) start(broker);
    cluster_.settle(first_);
    for (const PartitionRecord& partition : cluster_.image().topic(first_.topic_id)->partitions) {
      REQUIRE(partition.isr.size() == partition.replicas.size());
      const bool is_chosen = chosen_.contains(partition.partition);
      REQUIRE(partition.replicas.size() == (is_chosen ? chosen_[partition.partition].size() : 3));
    }
  }

 private:
  static constexpr BrokerId brokers = 5;
  static constexpr BrokerId cordoned = 5;  // Its file says so, and so only its heartbeats do.

  void start(BrokerId broker) {
    if (cluster_.image().broker(broker) == nullptr)
      REQUIRE(cluster_.submit(cluster_.registration(broker)));
    Heartbeat beat{broker, cluster_.epochs[broker], cluster_.image().applied(), false, false};
    beat.is_cordoned = broker == cordoned;
    REQUIRE(cluster_.controller.heartbeat(cluster_.now, beat));
    cluster_.commit();
  }

  void move_off_active_broker(const TopicIdPartition& id, BrokerId to) {
    const PartitionRecord& partition = cluster_.at(id);
    if (to == cordoned || partition.leader == no_broker || partition.leader == to) return;
    if (reassigning(partition)) return;
    if (cluster_.controller.reassign(id, Ids{to})) chosen_[id.partition] = {to};
  }

  void cancel(const TopicIdPartition& id) {
    if (!cluster_.controller.reassign(id, std::nullopt)) return;
    chosen_[id.partition] = cluster_.at(id).replicas;
    if (cluster_.at(id).replicas.size() == 3) chosen_.erase(id.partition);
  }

  void check_failed_growth(const PartitionRecord& old, const PartitionRecord& next) const {
    REQUIRE(next.isr == old.isr);
    REQUIRE(next.leader == old.leader);
    for (const BrokerId id : old.replicas) {
      const bool has_failed = contains(old.adding, id) && !cluster_.image().active(id);
      REQUIRE(contains(next.replicas, id) != has_failed);
    }
  }

  void check_tick() {
    const std::vector<PartitionRecord> before = cluster_.image().topic(first_.topic_id)->partitions;
    cluster_.tick();
    for (const PartitionRecord& old : before) {
      const PartitionRecord& next = cluster_.at({old.topic_id, old.partition});
      if (next == old) continue;
      REQUIRE_FALSE(chosen_.contains(old.partition));
      if (reassigning(old)) {
        check_failed_growth(old, next);
        continue;
      }
      REQUIRE(old.isr.size() == old.replicas.size());
      REQUIRE(replicas_before_move(next) == old.replicas);
      REQUIRE(next.removing.empty());
      REQUIRE(next.isr == old.isr);
      REQUIRE(next.leader == old.leader);
      REQUIRE(next.replicas.size() <= 3);
      for (const BrokerId added : next.adding) {
        REQUIRE(cluster_.image().active(added));
        REQUIRE(added != cordoned);
      }
    }
  }

  RandomStream random_;
  GrowingCluster cluster_;
  const TopicIdPartition first_ = cluster_.create();
  std::map<std::int32_t, Ids> chosen_;  // The operator's choice of fewer than three replicas.
};

}  // namespace

TEST_CASE("internal replicas: both topics grow to three replicas, and a user's topic does not") {
  GrowingCluster cluster;
  const TopicIdPartition offsets = cluster.create();
  const TopicIdPartition transactions = cluster.create(metadata::transactions_topic);
  const TopicIdPartition orders = cluster.create("orders");
  for (const BrokerId id : {2, 3, 4}) {
    cluster.join(id);
    cluster.settle(offsets);
    cluster.settle(transactions);
  }
  CHECK(cluster.at(offsets).isr == Ids{1, 2, 3});
  CHECK(cluster.at(transactions).isr == Ids{1, 2, 3});
  CHECK(cluster.at(orders).replicas == Ids{1});
}

TEST_CASE("internal replicas: a factor that a setting or a request has chosen stays") {
  const auto replicas_with = [](std::int32_t setting, std::int32_t request, bool is_alone) {
    GrowingCluster cluster(setting, is_alone);
    const TopicIdPartition offsets = cluster.create(metadata::offsets_topic, request);
    cluster.change_controller();
    for (const BrokerId id : {2, 3, 4}) cluster.join(id);
    cluster.settle(offsets);
    return cluster.at(offsets).replicas.size();
  };
  CHECK(replicas_with(1, 1, false) == 1);
  CHECK(replicas_with(-1, 1, false) == 1);
  CHECK(replicas_with(1, 1, true) == 1);
  CHECK(replicas_with(2, 1, true) == 2);
}

TEST_CASE("internal replicas: new replicas go to the racks that a partition lacks, evenly") {
  GrowingCluster cluster(2);
  const TopicIdPartition offsets = cluster.create();
  cluster.join(2);
  cluster.join(3, "west");
  cluster.join(4, "west");
  cluster.settle(offsets);
  std::multiset<BrokerId> added;
  for (const PartitionRecord& partition : cluster.image().topic(offsets.topic_id)->partitions)
    added.insert(partition.replicas.back());
  CHECK(added == std::multiset<BrokerId>{3, 3, 4, 4});
}

TEST_CASE("internal replicas: a broker may replace an absent one, and the topic grows later") {
  GrowingCluster cluster;
  const TopicIdPartition offsets = cluster.create();
  cluster.join(2);
  cluster.settle(offsets);
  cluster.fall_silent(2);
  cluster.join(3);
  cluster.settle(offsets);
  REQUIRE(cluster.at(offsets).replicas == Ids{1, 2});

  REQUIRE(cluster.controller.reassign(offsets, Ids{1, 3}));
  cluster.join(4);
  cluster.settle(offsets);
  CHECK(cluster.at(offsets).replicas == Ids{1, 3, 4});
}

TEST_CASE("internal replicas: a broker that fails before it is in sync does not stay a replica") {
  GrowingCluster cluster;
  const TopicIdPartition growing = cluster.create(metadata::transactions_topic);
  const TopicIdPartition moving{growing.topic_id, 1};
  cluster.join(2);
  cluster.join(3);
  cluster.tick();
  REQUIRE(cluster.controller.reassign(moving, Ids{1, 2, 3}));
  cluster.commit();
  cluster.change_controller();
  for (const BrokerId id : {2, 3}) cluster.controller.departed(id, cluster.epochs[id]);
  cluster.tick();
  CHECK(cluster.at(growing).replicas == Ids{1});
  CHECK(cluster.at(moving).replicas == Ids{1, 2, 3});

  cluster.beat(2);
  cluster.settle(growing);
  CHECK(cluster.at(growing).isr == Ids{1, 2});
}

TEST_CASE("internal replicas: growth respects moves, cordons and new controllers, and completes") {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    INFO("seed " << seed);
    GrowthModel model(seed);
    for (int step = 0; step < 40; ++step) model.step();
    model.check_end();
  }
}
