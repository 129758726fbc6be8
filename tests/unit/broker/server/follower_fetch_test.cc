// Tests what a leader tells its followers and when, and which consumers read from followers.
#include "cluster_world.h"
#include "replicated_topic.h"
#include "requests.h"

namespace faultline {
namespace {

void in_racks(BrokerConfig& config) { config.rack = "rack-" + std::to_string(config.node_id); }

TEST_CASE(
    "cluster: a consumer is redirected to the replica in its rack, which serves committed "
    "records") {
  ClusterWorld cluster(brokers, in_racks);
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(1));
    REQUIRE(create_replicated(any, "t") == ErrorCode::none);
    const std::int32_t leader_id = partition_of(any, "t").leader_id;
    RawClient leader(env, ClusterWorld::address(leader_id));
    produce_to_leader(env, leader, "t", "x");
    const std::int32_t near = other_than(leader_id);
    protocol::FetchRequest request = fetch_request("t", 0, 0, {.max_wait_ms = 10'000});
    request.rack_id = "rack-" + std::to_string(near);
    const Time begin = env.clock.now();
    const auto sent = only(leader.call(request, fetch_by_name));
    REQUIRE(sent.error_code == ErrorCode::none);
    REQUIRE(sent.preferred_read_replica == near);
    REQUIRE(sent.records.empty());
    REQUIRE(env.clock.now() - begin < 1s);
    RawClient replica(env, ClusterWorld::address(near));
    REQUIRE(values_of(replica.call(request, fetch_by_name)) == std::vector<std::string>{"x"});
    REQUIRE(only(replica.call(fetch_request("t", 0, 0), fetch_by_name)).preferred_read_replica ==
            -1);

    request.rack_id = "rack-" + std::to_string(leader_id);
    REQUIRE(values_of(leader.call(request, fetch_by_name)) == std::vector<std::string>{"x"});
    request.rack_id = "rack-without-brokers";
    REQUIRE(values_of(leader.call(request, fetch_by_name)) == std::vector<std::string>{"x"});
  });
}

TEST_CASE(
    "cluster: a follower's waiting fetch returns promptly with new records or a new watermark") {
  ClusterWorld cluster(brokers, in_racks);
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(1));
    REQUIRE(create_replicated(any, "t") == ErrorCode::none);
    const std::int32_t leader_id = partition_of(any, "t").leader_id;
    RawClient leader(env, ClusterWorld::address(leader_id));
    produce_to_leader(env, leader, "t", "first");
    // This is much shorter than replica.fetch.wait.max.ms, the wait of an idle follower.
    constexpr Duration soon = 100ms;
    RawClient replica(env, ClusterWorld::address(other_than(leader_id)));
    for (std::int64_t offset = 1; offset <= 5; ++offset) {
      REQUIRE(sleep_until(env.clock.now() + quiet).has_value());
      replica.send(fetch_request("t", 0, offset, {.max_wait_ms = 10'000}), fetch_by_name);
      const Time begin = env.clock.now();
      REQUIRE(produce(leader, "t", 0, batch_of({"x"})).base_offset == offset);
      REQUIRE(env.clock.now() - begin < soon);
      REQUIRE(values_of(replica.receive<protocol::FetchResponse>(fetch_by_name)) ==
              std::vector<std::string>{"x"});
      REQUIRE(env.clock.now() - begin < soon);
    }
  });
}

/// Fetches on behalf of a stopped follower that is still in sync.
struct Understudy {
  std::int32_t leader_id = 0;
  std::int32_t follower_id = 0;

  protocol::FetchRequest fetch_from(std::int64_t offset, std::int32_t max_wait_ms) const {
    protocol::FetchRequest request = fetch_request("t", 0, offset, {.max_wait_ms = max_wait_ms});
    request.replica_id = follower_id;
    return request;
  }
};

/// Creates topic "t" with one record, and stops one of its followers.
Understudy stop_a_follower(ClusterWorld& cluster) {
  Understudy understudy;
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(1));
    REQUIRE(create_replicated(any, "t") == ErrorCode::none);
    understudy.leader_id = partition_of(any, "t").leader_id;
    RawClient leader(env, ClusterWorld::address(understudy.leader_id));
    produce_to_leader(env, leader, "t", "first");
  });
  understudy.follower_id = other_than(understudy.leader_id);
  cluster.crash(understudy.follower_id);
  return understudy;
}

TEST_CASE(
    "cluster: a watermark update waits briefly for records, and is sent alone if none arrive") {
  ClusterWorld cluster(brokers, in_racks);
  const Understudy understudy = stop_a_follower(cluster);
  cluster.as_client([&](Env& env) {
    RawClient leader(env, ClusterWorld::address(understudy.leader_id));
    RawClient replica(ClusterWorld::connect_as_member(env, understudy.leader_id));
    const auto fetch_from = [&](std::int64_t offset) {
      return understudy.fetch_from(offset, 10'000);
    };
    // The stopped follower is still in sync, so records are committed once its fetches confirm
    // them.
    REQUIRE(produce(leader, "t", 0, batch_of({"x"}), 1).error_code == ErrorCode::none);
    REQUIRE(values_of(replica.call(fetch_from(1), fetch_by_name)) == std::vector<std::string>{"x"});
    REQUIRE(sleep_until(env.clock.now() + 100ms).has_value());  // the other follower has it by now
    const Time begin = env.clock.now();
    const auto alone = only(replica.call(fetch_from(2), fetch_by_name));
    const Duration waited = env.clock.now() - begin;
    REQUIRE(alone.records.empty());
    REQUIRE(alone.high_watermark == 2);
    REQUIRE(waited >= 5ms);
    REQUIRE(waited < 50ms);

    REQUIRE(produce(leader, "t", 0, batch_of({"y"}), 1).error_code == ErrorCode::none);
    REQUIRE(values_of(replica.call(fetch_from(2), fetch_by_name)) == std::vector<std::string>{"y"});
    REQUIRE(sleep_until(env.clock.now() + 100ms).has_value());
    replica.send(fetch_from(3), fetch_by_name);
    REQUIRE(sleep_until(env.clock.now() + 1ms).has_value());
    REQUIRE(produce(leader, "t", 0, batch_of({"z"}), 1).error_code == ErrorCode::none);
    const auto both = replica.receive<protocol::FetchResponse>(fetch_by_name);
    REQUIRE(values_of(both) == std::vector<std::string>{"z"});
    REQUIRE(only(both).high_watermark == 3);

    // An update does not count as sent if its connection broke first.
    REQUIRE(sleep_until(env.clock.now() + 100ms).has_value());
    for (int i = 0; i < 3; ++i) {
      RawClient cut_off(ClusterWorld::connect_as_member(env, understudy.leader_id));
      cut_off.send(fetch_from(4), fetch_by_name);
      REQUIRE(sleep_until(env.clock.now() + 3ms).has_value());
    }
    REQUIRE(sleep_until(env.clock.now() + 100ms).has_value());
    const Time again = env.clock.now();
    REQUIRE(only(replica.call(fetch_from(4), fetch_by_name)).high_watermark == 4);
    REQUIRE(env.clock.now() - again < 50ms);
  });
}

TEST_CASE(
    "cluster: a follower that serves no consumers learns the watermark when its wait ends, but a "
    "new log start at once") {
  ClusterWorld cluster(brokers);
  const Understudy understudy = stop_a_follower(cluster);
  cluster.as_client([&](Env& env) {
    RawClient leader(env, ClusterWorld::address(understudy.leader_id));
    RawClient replica(ClusterWorld::connect_as_member(env, understudy.leader_id));
    const auto fetch_from = [&](std::int64_t offset) { return understudy.fetch_from(offset, 300); };
    REQUIRE(produce(leader, "t", 0, batch_of({"x"}), 1).error_code == ErrorCode::none);
    REQUIRE(values_of(replica.call(fetch_from(1), fetch_by_name)) == std::vector<std::string>{"x"});
    REQUIRE(sleep_until(env.clock.now() + 100ms).has_value());  // the other follower has it by now
    Time begin = env.clock.now();
    REQUIRE(only(replica.call(fetch_from(2), fetch_by_name)).high_watermark == 2);
    REQUIRE(env.clock.now() - begin >= 300ms);

    replica.send(fetch_from(2), fetch_by_name);
    begin = env.clock.now();
    RawClient deleter(env, ClusterWorld::address(understudy.leader_id));
    protocol::DeleteRecordsRequest deletion;
    deletion.topics = {{"t", {{0, 1}}}};
    deleter.send(deletion, 2);
    REQUIRE(only(replica.receive<protocol::FetchResponse>(fetch_by_name)).log_start_offset == 1);
    REQUIRE(env.clock.now() - begin < 100ms);
  });
}

TEST_CASE("cluster: the leader and its followers sync a record concurrently") {
  ClusterWorld cluster(brokers);
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(1));
    REQUIRE(create_replicated(any, "t") == ErrorCode::none);
    RawClient leader(env, ClusterWorld::address(partition_of(any, "t").leader_id));
    produce_to_leader(env, leader, "t", "first");
    for (std::int32_t id = 1; id <= brokers; ++id)
      cluster.world.disk(cluster.node(id)).sync_time = {200ms, 0ms, 200ms};
    REQUIRE(sleep_until(env.clock.now() + quiet).has_value());
    const Time begin = env.clock.now();
    REQUIRE(produce(leader, "t", 0, batch_of({"x"})).error_code == ErrorCode::none);
    REQUIRE(env.clock.now() - begin >= 200ms);
    REQUIRE(env.clock.now() - begin < 350ms);
  });
}

TEST_CASE("cluster: producers that fill the request memory do not block follower fetches") {
  constexpr std::size_t value_bytes = 1'200'000;
  constexpr int producers = 20;
  ClusterWorld cluster(brokers, [](BrokerConfig& config) {
    config.topic_defaults.max_message_bytes = config.socket_request_max_bytes =
        config.fetch_max_bytes = 2'100'000;
    config.queued_max_request_bytes = 2 * config.socket_request_max_bytes;
  });
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(1));
    REQUIRE(create_replicated(any, "t") == ErrorCode::none);
    const Endpoint leader = ClusterWorld::address(partition_of(any, "t").leader_id);
    RawClient first(env, leader);
    produce_to_leader(env, first, "t", "first");
    const Time begin = env.clock.now();
    int done = 0;
    TaskGroup group(env.tasks);
    for (int i = 0; i < producers; ++i) {
      group.spawn("producer", [&] {
        RawClient client(env, leader);
        static_cast<void>(metadata_of(client, {"t"}));
        done += produce(client, "t", 0, batch_of({std::string(value_bytes, 'x')})).error_code ==
                ErrorCode::none;
      });
    }
    group.join();
    REQUIRE(done == producers);
    REQUIRE(env.clock.now() - begin < 5s);
  });
}

}  // namespace
}  // namespace faultline
