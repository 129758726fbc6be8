// Tests failover with the default settings: how soon partitions accept writes again, and that a
// short pause causes no failover.
#include "replicated_topic.h"

namespace faultline {
namespace {

constexpr std::int32_t spread_partitions = 10;

/// Creates a topic in which every broker leads some partitions and follows every other broker.
void create_spread_topic(ClusterWorld& cluster) {
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(1));
    REQUIRE(create_replicated(any, "t", {{"min.insync.replicas", "2"}}) == ErrorCode::none);
    REQUIRE(grow_topic(any, "t", spread_partitions) == ErrorCode::none);
  });
}

/// How long a new client takes to have a record acknowledged by each partition.
Duration time_to_write_without(ClusterWorld& cluster, std::int32_t lost) {
  const Time begin = cluster.world.now();
  cluster.as_client(
      [&](Env& env) {
        RawClient any(env, ClusterWorld::address(other_than(lost)));
        const auto writes = [&](std::int32_t partition) {
          const std::int32_t id = metadata_of(any, {"t"})
                                      .topics.at(0)
                                      .partitions.at(static_cast<std::size_t>(partition))
                                      .leader_id;
          if (id < 0 || id == lost) return false;
          RawClient leader(env, ClusterWorld::address(id));
          return produce(leader, "t", partition, batch_of({"x"})).error_code == ErrorCode::none;
        };
        for (std::int32_t partition = 0; partition < spread_partitions; ++partition) {
          while (!writes(partition)) static_cast<void>(sleep_until(env.clock.now() + 10ms));
        }
      },
      30s);
  return cluster.world.now() - begin;
}

/// Pauses one broker after the other, while connections break. Returns: whether the controller has
/// decided anything.
bool pauses_change_metadata(std::uint64_t seed, Duration shortest, Duration longest) {
  constexpr std::int32_t count = 5;
  ClusterWorld cluster(count, {}, {.seed = seed}, count - brokers);
  cluster.world.run_for(1s);
  const std::int64_t before = cluster.broker(1).image().applied();
  RandomStream random(seed);
  const auto any_node = [&] {
    return cluster.node(static_cast<std::int32_t>(random.between(1, count)));
  };
  for (int round = 0; round < 20; ++round) {
    const sim::NodeId paused = any_node();
    const sim::NodeId other = any_node();
    const Duration length = random.between(shortest, longest);
    cluster.world.pause(paused);
    cluster.world.run_for(length - 50ms);
    if (other != paused) {
      cluster.world.reset_connections(paused, other);
      // If `other` is the controller, it resumes to find an expired session and an unread
      // heartbeat.
      cluster.world.pause(other);
    }
    cluster.world.run_for(50ms);
    cluster.world.resume(paused);
    cluster.world.run_for(random.between(0ms, 500ms));
    if (other != paused) cluster.world.resume(other);
    cluster.world.run_for(random.between(500ms, 1s));
  }
  return cluster.broker(1).image().applied() != before;
}

TEST_CASE(
    "failover: all partitions take writes within 350 ms of a kill, and within 3 s of a power "
    "loss") {
  const bool power = GENERATE(false, true);
  const std::int32_t lost = GENERATE(1, 2, 3, 4);  // the controller, other voters, an observer
  const std::uint64_t seed = GENERATE(range(1U, 6U));
  CAPTURE(power, lost, seed);
  ClusterWorld cluster(brokers + 1, {}, {.seed = seed}, 1);
  create_spread_topic(cluster);
  cluster.world.run_for(RandomStream(seed).between(2s, 3s));
  power ? cluster.crash(lost) : cluster.world.kill(cluster.node(lost));
  CHECK(time_to_write_without(cluster, lost) / 1ms < (power ? 3000 : 350));
}

TEST_CASE(
    "failover: a client that asks just after a kill is told the new leaders, not the dead one") {
  const std::int32_t lost = GENERATE(1, 2, 3);
  ClusterWorld cluster(brokers);
  create_spread_topic(cluster);
  cluster.world.run_for(2s);
  cluster.world.kill(cluster.node(lost));
  cluster.world.run_for(2ms);
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(other_than(lost)));
    const protocol::MetadataResponse response = metadata_of(any, {"t"});
    for (const auto& partition : response.topics.at(0).partitions)
      CHECK(partition.leader_id != lost);
  });
}

TEST_CASE("failover: a paused broker is fenced only if the pause outlasts its session") {
  const Duration session = std::chrono::milliseconds(BrokerConfig().broker_session_timeout_ms);
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    CHECK_FALSE(pauses_change_metadata(seed, seed % 2 == 0 ? 50ms : session - 20ms, session - 1ms));
  }
  CHECK(pauses_change_metadata(1, session + 500ms, session + 1s));
}

TEST_CASE(
    "failover: when a whole cluster starts, the first Metadata of a broker names that broker and a "
    "controller") {
  const std::int32_t count = GENERATE(1, brokers);
  ClusterWorld cluster(count);
  for (std::int32_t id = 1; id <= count; ++id) cluster.crash(id);
  for (std::int32_t id = 1; id <= count; ++id) cluster.world.restart(cluster.node(id), Duration{});
  cluster.as_client([&](Env& env) {
    std::optional<protocol::MetadataResponse> first;
    while (!first) {
      Result<std::unique_ptr<Stream>> stream =
          env.network.connect(ClusterWorld::address(1), env.clock.now() + 10ms);
      if (stream) first = RawClient(std::move(*stream)).try_call(protocol::MetadataRequest{}, 12);
      static_cast<void>(sleep_until(env.clock.now() + 1ms));
    }
    REQUIRE(!first->brokers.empty());
    CHECK(first->brokers.front().node_id == 1);
    CHECK(first->controller_id > 0);
  });
}

TEST_CASE(
    "failover: a starting broker waits for a controller, and never reports an existing topic as "
    "unknown") {
  const bool has_quorum = GENERATE(true, false);
  ClusterWorld cluster(brokers);
  cluster.crash(3);
  cluster.world.run_for(5s);
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(1));
    REQUIRE(create_topic(any, "t", 1) == ErrorCode::none);
  });
  if (!has_quorum) {
    cluster.crash(1);
    cluster.crash(2);
  }
  cluster.world.restart(cluster.node(3), Duration{});
  cluster.as_client([&](Env& env) {
    while (!env.network.connect(ClusterWorld::address(3), env.clock.now() + 10ms))
      static_cast<void>(sleep_until(env.clock.now() + 1ms));
    RawClient early(env, ClusterWorld::address(3));
    early.call(protocol::ApiVersionsRequest{}, 0);
    const auto all_topics = early.try_call(protocol::MetadataRequest{.topics = std::nullopt}, 12);
    REQUIRE(all_topics.has_value() == has_quorum);
    if (has_quorum) CHECK(all_topics->topics.size() == 1);
  });
}

}  // namespace
}  // namespace faultline
