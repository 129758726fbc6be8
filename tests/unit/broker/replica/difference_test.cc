// Tests that replicas which follow the metadata's differences end where the whole image says, and
// that their work for a change does not grow with the number of topics.
#include <algorithm>

#include "broker/config/effective_config.h"
#include "replica_cluster.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

using metadata::ConfigScope;

TopicConfig settings_in(const ClusterImage& image, std::string_view topic) {
  return effective_topic_config(BrokerConfig(), image, topic);
}

bool all_have_applied(ReplicaCluster& cluster) {
  return std::ranges::all_of(std::vector<BrokerId>{1, 2, 3}, [&](BrokerId id) {
    return cluster.up(id) && cluster.image().active(id) &&
           cluster.replicas(id).applied() == cluster.image().applied();
  });
}

std::vector<BrokerId> some_brokers(RandomStream& random) {
  std::vector<BrokerId> brokers{1, 2, 3};
  random.shuffle(std::span(brokers));
  brokers.resize(1 + random.below(3));
  return brokers;
}

/// The controller may refuse the change, for example because the topic is missing.
void change_something(ReplicaCluster& cluster, RandomStream& random) {
  Controller& controller = cluster.controller();
  const std::string name = "topic-" + std::to_string(random.below(6));
  const std::string number = std::to_string(1'000'000 + random.below(3));
  const BrokerId broker = 1 + static_cast<BrokerId>(random.below(3));
  const metadata::TopicImage* topic = cluster.image().topic(name);
  if (topic == nullptr) {
    controller::NewTopic wanted;
    wanted.name = name;
    wanted.assignment.assign(2, some_brokers(random));
    static_cast<void>(controller.create_topic(wanted, false));
    return;
  }

  const TopicIdPartition id{topic->id, static_cast<std::int32_t>(random.below(2))};
  const auto count = static_cast<std::int32_t>(topic->partitions.size());
  const auto set = [&](ConfigScope scope, const std::string& resource, const ConfigEdit& edit) {
    static_cast<void>(controller.alter_config(scope, resource, {edit}, false));
  };
  switch (random.below(12)) {
    case 0: static_cast<void>(controller.delete_topic(id.topic_id)); break;
    case 1: static_cast<void>(controller.create_partitions(name, count + 1, {}, false)); break;
    case 2:
    case 3: set(ConfigScope::topic, name, {"retention.ms", number}); break;
    case 4: set(ConfigScope::topic, name, {"retention.ms", std::nullopt}); break;
    case 5: set(ConfigScope::broker, "", {"message.max.bytes", number}); break;
    case 6:
    case 7: static_cast<void>(controller.reassign(id, some_brokers(random))); break;
    case 8: static_cast<void>(controller.elect_leader(id, controller::Election::preferred)); break;
    case 9: cluster.deafen(broker); break;  // It then gets several changes at once.
    case 10: cluster.deafen(broker, false); break;
    default:
      if (cluster.up(broker) && random.chance({1, 4})) cluster.power_loss(broker, 100ms);
  }
}

void check_against_whole_image(ReplicaCluster& cluster, BrokerId broker) {
  std::size_t assigned = 0;
  for (const auto& [id, topic] : cluster.image().topics()) {
    for (const metadata::PartitionRecord& record : topic.partitions) {
      if (!metadata::contains(record.replicas, broker)) continue;
      ++assigned;
      CAPTURE(broker, topic.name, record.partition);
      const Partition* partition = cluster.replicas(broker).find({id, record.partition});
      REQUIRE(partition != nullptr);
      REQUIRE((partition->config() == settings_in(cluster.image(), topic.name)));
      REQUIRE(partition->leader() == record.leader);
      if (record.leader == metadata::no_broker) continue;
      REQUIRE(partition->leader_epoch() == record.leader_epoch);
      REQUIRE(partition->in_sync() == metadata::contains(record.isr, broker));
      if (partition->leads())
        REQUIRE(partition->leading()->isr().committed().partition_epoch == record.partition_epoch);
    }
  }
  REQUIRE(cluster.replicas(broker).partitions().size() == assigned);
}

struct Work {
  int topics_compared = 0;
  bool has_saved_whole_inventory = false;
};

/// Returns the work of three brokers for one topic's creation, setting, leader, ISR and deletion.
Work work_beside(int other_topics) {
  Work work;
  ReplicaCluster::Options options;
  options.replicas.topic_config = [&](const ClusterImage& image, std::string_view topic) {
    ++work.topics_compared;
    return settings_in(image, topic);
  };
  ReplicaCluster cluster(options);
  Controller& controller = cluster.controller();
  const auto settle = [&] {
    cluster.commit();
    REQUIRE(cluster.run_until([&] { return all_have_applied(cluster); }));
    cluster.run_for(1s);
  };
  for (int i = 0; i < other_topics; ++i) {
    controller::NewTopic other;
    other.name = "other-" + std::to_string(i);
    other.assignment = {{1}};
    REQUIRE(controller.create_topic(other, false).has_value());
  }
  settle();

  work = {};
  const auto inventory = [&] {
    return std::string(as_text(cluster.world().peek(cluster.node(1), inventory_file).value()));
  };
  const std::string whole = inventory();
  const TopicIdPartition id = cluster.topic("changed", {1, 2, 3});
  cluster.set_config("changed", "retention.ms", "1000000");
  settle();
  REQUIRE(controller.reassign(id, std::vector<BrokerId>{2, 1, 3}).has_value());
  REQUIRE(controller.elect_leader(id, controller::Election::preferred).has_value());
  settle();
  REQUIRE(controller.reassign(id, std::vector<BrokerId>{2, 1}).has_value());
  settle();
  REQUIRE(controller.delete_topic(id.topic_id).has_value());
  settle();
  work.has_saved_whole_inventory = inventory() != whole;
  return work;
}

}  // namespace

TEST_CASE("differences: following them gives the replicas that the whole image asks for") {
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    CAPTURE(seed);
    ReplicaCluster::Options options;
    options.seed = seed;
    options.random_schedule = true;
    options.replicas.topic_config = settings_in;
    ReplicaCluster cluster(options);
    RandomStream random(seed);
    for (int round = 0; round < 12; ++round) {
      for (int step = 0; step < 6; ++step) {
        change_something(cluster, random);
        if (random.chance({2, 3})) cluster.commit();
        cluster.run_for(std::chrono::milliseconds(random.below(3) * 20));
      }
      for (const BrokerId broker : {1, 2, 3}) cluster.deafen(broker, false);
      cluster.run_for(200ms);
      REQUIRE(cluster.run_until([&] { return all_have_applied(cluster); }));
      for (const BrokerId broker : {1, 2, 3}) check_against_whole_image(cluster, broker);
    }
  }
}

TEST_CASE("differences: when all partitions change, those with recent writes go first") {
  std::vector<std::string> compared;
  ReplicaCluster::Options options;
  options.brokers = 1;
  options.replicas.topic_config = [&](const ClusterImage& image, std::string_view topic) {
    compared.emplace_back(topic);
    return settings_in(image, topic);
  };
  ReplicaCluster cluster(options);
  for (int i = 0; i < 10; ++i) cluster.topic("topic-" + std::to_string(i), {1});
  const metadata::TopicImage last = cluster.image().topics().rbegin()->second;
  REQUIRE(cluster.produce_now(1, {last.id, 0}, "a") == ErrorCode::none);

  compared.clear();
  REQUIRE(cluster.controller()
              .alter_config(ConfigScope::broker, "", {{"message.max.bytes", "1000"}}, false)
              .has_value());
  cluster.commit();
  cluster.run_for(1s);
  REQUIRE(compared.size() >= 10);
  CHECK(compared.front() == last.name);
}

TEST_CASE("differences: the work for one topic's changes does not grow with the other topics") {
  const Work few = work_beside(10);
  const Work many = work_beside(200);
  CHECK(few.topics_compared > 0);
  CHECK(many.topics_compared == few.topics_compared);
  CHECK(!many.has_saved_whole_inventory);
}
