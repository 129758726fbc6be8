// Tests which disks can be wiped, using four real brokers. Three are voters of the metadata quorum,
// and the fourth is not.
#include "harness/systems/broker/faults/replaceable.h"

#include <algorithm>

#include "broker/client/admin/admin.h"
#include "broker/client/producer/producer.h"
#include "catch2.h"
#include "cluster_world.h"

using namespace faultline;
using namespace faultline::harness;

namespace {

constexpr std::int32_t observer = 4;
const TopicPartition position_holder{"t", 0};

client::ClusterConfig config_of_client() {
  client::ClusterConfig config;
  config.bootstrap = {ClusterWorld::address(1)};
  return config;
}

bool is_replaceable(ClusterWorld& cluster, const DamageLedger& damage = {}) {
  std::vector<RunningServer> servers;
  for (std::int32_t id = 1; id <= cluster.count(); ++id)
    servers.push_back({"broker", 1, &cluster.broker(id), servers.size()});
  return std::ranges::count(replaceable_brokers(*newest_image(servers), servers, damage),
                            observer) > 0;
}

// Reassigns the partition to `replicas`, and waits until the reassignment is complete.
void move_to(ClusterWorld& cluster, const std::vector<std::int32_t>& replicas) {
  cluster.as_client([&](Env& env) {
    client::Admin admin(env, config_of_client());
    const auto moved =
        admin.alter_reassignments({{position_holder, replicas}}, env.clock.now() + 10s);
    REQUIRE(moved.has_value());
    REQUIRE(moved->at(position_holder).has_value());
    while (!admin.list_reassignments(env.clock.now() + 10s)->empty())
      REQUIRE(sleep_until(env.clock.now() + 10ms).has_value());
  });
}

// Creates the partition with the observer as its only replica.
void create_on_observer(ClusterWorld& cluster) {
  cluster.as_client([&](Env& env) {
    client::Admin admin(env, config_of_client());
    const client::NewTopic topic{
        .name = position_holder.topic, .partitions = 1, .replication_factor = 1, .configs = {}};
    REQUIRE(admin.create_topic(topic, env.clock.now() + 10s).has_value());
  });
  move_to(cluster, {observer});
}

void produce(ClusterWorld& cluster, std::int16_t acks) {
  cluster.as_client([&](Env& env) {
    client::ProducerConfig settings;
    settings.cluster = config_of_client();
    settings.acks = acks;
    client::Producer producer(env, settings);
    client::ProducerRecord record;
    record.topic = position_holder.topic;
    REQUIRE(producer.send_and_wait(record).has_value());
  });
}

}  // namespace

TEST_CASE(
    "replaceable broker: a broker with a partition's only log is not replaceable, even if deletion "
    "has emptied the log") {
  ClusterWorld cluster(observer, {}, {}, 1);
  create_on_observer(cluster);
  cluster.run_until([&] { return is_replaceable(cluster); }, 5s);  // Nothing is written yet.

  produce(cluster, -1);
  REQUIRE_FALSE(is_replaceable(cluster));

  cluster.as_client([&](Env& env) {
    client::Admin admin(env, config_of_client());
    REQUIRE(*admin.delete_records(position_holder, -1, env.clock.now() + 10s) == 1);
  });
  const auto log = cluster.broker(observer).replicas().partitions().front();
  REQUIRE(log->log_start_offset() == 1);
  REQUIRE(log->log_end_offset() == 1);
  REQUIRE_FALSE(is_replaceable(cluster));  // An empty disk would restart at offset 0.

  move_to(cluster, {observer, 1});
  cluster.run_until([&] { return is_replaceable(cluster); }, 5s);
}

TEST_CASE(
    "replaceable broker: a leader is not replaceable while it has the only good copy of a damaged "
    "follower's uncommitted record") {
  ClusterWorld cluster(observer, {}, {}, 1);
  // The client starts at broker 1, and the quorum keeps its leader.
  const std::int32_t damaged = 1;
  const std::int32_t lagging = cluster.active_controller() == 2 ? 3 : 2;
  DamageLedger damage;
  damage.logs[position_holder] = {damaged};
  const auto durable_end_on = [&](std::int32_t id) {
    return cluster.broker(id).replicas().partitions().front()->log().durable_end();
  };

  create_on_observer(cluster);
  move_to(cluster, {observer, damaged, lagging});
  produce(cluster, -1);
  cluster.run_until([&] { return is_replaceable(cluster, damage); }, 5s);

  // The paused broker stays in the ISR, so the second record is not committed.
  cluster.world.pause(cluster.node(lagging));
  produce(cluster, 1);
  cluster.run_until([&] { return durable_end_on(damaged) == 2; }, 1s);
  REQUIRE(durable_end_on(lagging) == 1);
  REQUIRE(cluster.broker(observer).replicas().partitions().front()->high_watermark() == 1);
  CHECK(is_replaceable(cluster));
  CHECK_FALSE(is_replaceable(cluster, damage));

  cluster.world.resume(cluster.node(lagging));
  cluster.run_until([&] { return is_replaceable(cluster, damage); }, 5s);
  CHECK(durable_end_on(lagging) == 2);
}
