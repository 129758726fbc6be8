// Tests what `faultline topic describe` shows while brokers fail.

#include "broker/client/admin/admin.h"
#include "broker/client/producer/producer.h"
#include "catch2.h"
#include "cluster_world.h"

using namespace faultline;
using namespace faultline::client;

namespace {

ClusterConfig through(std::int32_t broker) {
  ClusterConfig config;
  config.bootstrap = {ClusterWorld::address(broker)};
  return config;
}

TopicState state_of(ClusterWorld& cluster, std::int32_t bootstrap) {
  std::optional<TopicState> state;
  cluster.as_client([&](Env& env) {
    Admin admin(env, through(bootstrap));
    const ClientResult<TopicState> found = admin.topic_state("t", env.clock.now() + 30s);
    REQUIRE(found.has_value());
    state = *found;
  });
  return *state;
}

}  // namespace

TEST_CASE(
    "admin: describing a topic does not wait for a dead leader, and reports the new leader once "
    "elected") {
  ClusterWorld cluster(brokers);
  cluster.as_client([](Env& env) {
    Admin admin(env, through(1));
    const NewTopic topic{
        .name = "t", .partitions = 2, .replication_factor = brokers, .configs = {}};
    REQUIRE(admin.create_topic(topic, env.clock.now() + 10s).has_value());
    ProducerConfig config;
    config.cluster = through(1);
    Producer producer(env, config);
    for (const std::int32_t partition : {0, 1}) {
      ProducerRecord record;
      record.topic = "t";
      record.partition = partition;
      REQUIRE(producer.send_and_wait(record).has_value());
    }
  });
  const TopicState before = state_of(cluster, 1);
  REQUIRE(before.offsets.size() == 2);
  REQUIRE(before.offsets.at(0).start == 0);
  REQUIRE(before.offsets.at(0).end == 1);

  const std::int32_t dead = before.metadata.partitions.at(0).leader;
  const std::int32_t other = before.metadata.partitions.at(1).leader;
  REQUIRE(dead != other);
  cluster.crash(dead);
  const Time crashed = cluster.world.now();
  const TopicState during = state_of(cluster, other);
  REQUIRE(cluster.world.now() < crashed + 5s);  // the session of the dead broker lasts 9 s
  REQUIRE(during.metadata.partitions.at(0).leader == dead);
  REQUIRE_FALSE(during.offsets.contains(0));
  REQUIRE(during.offsets.at(1).end == 1);

  cluster.world.run_for(10s);
  const TopicState later = state_of(cluster, other);
  REQUIRE(later.metadata.partitions.at(0).leader != dead);
  REQUIRE(later.offsets.at(0).end == 1);
}
