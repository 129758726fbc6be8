// Tests disks that are filled by records or by another program: what is refused, what keeps
// working, and how space is freed.
#include <cstdlib>

#include "broker/protocol/batch_builder.h"
#include "cluster_world.h"
#include "requests.h"

namespace faultline {
namespace {

constexpr std::uint64_t small_disk_bytes = 1 << 20;
constexpr std::size_t filling_bytes = 10'000;

struct SmallBroker : BrokerWorld {
  explicit SmallBroker(std::uint64_t seed = 1) : BrokerWorld(test_config(), {.seed = seed}) {
    world.disk(broker).capacity_bytes = small_disk_bytes;
    crash_and_restart();  // the size of the disk is read at the start
  }
};

Slice filling() {
  protocol::BatchBuilder builder;
  builder.append(1'700'000'000'000, Slice::copy_of("key"),
                 Slice::copy_of(std::string(filling_bytes, 'x')), {});
  return std::move(builder).build().value();
}

void pass_time(Env& env, Duration time) { sleep_until(after(env.clock.now(), time)).value(); }

/// Produces until the broker refuses a record. Returns: the number of accepted records.
std::int64_t fill_up(RawClient& client, const std::string& topic) {
  for (std::int64_t taken = 0;; ++taken) {
    REQUIRE(static_cast<std::uint64_t>(taken) * filling_bytes < small_disk_bytes);
    const auto response = produce(client, topic, 0, filling());
    if (response.error_code == ErrorCode::none) continue;
    REQUIRE(response.error_code == ErrorCode::kafka_storage_error);
    CHECK_THAT(response.error_message.value_or(""), Catch::Matchers::ContainsSubstring("is full"));
    return taken;
  }
}

/// Simulates another program that uses up all free space.
void take_the_rest(sim::World& world, sim::NodeId node) {
  world.disk(node).capacity_bytes = world.disk_used_bytes(node);
}

ErrorCode commit_as_new_group(Env& env, RawClient& client) {
  client.call(protocol::FindCoordinatorRequest{"g", 0, {}}, 3);
  pass_time(env, 1s);
  protocol::OffsetCommitRequest request;
  request.group_id = "g";
  request.topics.push_back({"t", {{0, 1, -1, ""}}});
  return client.call(request, 8).topics.at(0).partitions.at(0).error_code;
}

}  // namespace

TEST_CASE("full disk: the reserve scales with the disk size, unless it is configured") {
  const auto numbers = [](std::uint64_t total, std::int64_t setting = -1) {
    const DiskBudget budget = plan_disk_budget(total, setting);
    return std::vector{budget.headroom_bytes, budget.reserve_bytes, budget.segment_bytes_max};
  };
  using Numbers = std::vector<std::int64_t>;
  CHECK(numbers(20 << 20) == Numbers{2 << 20, 2 << 20, 1 << 20});
  CHECK(numbers(120 << 20) == Numbers{4 << 20, 4 << 20, 2 << 20});
  CHECK(numbers(10'000'000'000) == Numbers{100'000'000, 16 << 20, 50'000'000});
  CHECK(numbers(1'000'000'000'000) == Numbers{1 << 30, 16 << 20, 5'000'000'000});
  CHECK(numbers(100'000'000, 1000) == Numbers{1000, 1000, 500'000});
}

TEST_CASE(
    "full disk: records are refused, reads and a new group go on, and each way to free space lets "
    "writes resume") {
  const std::string way = GENERATE("topic", "records", "retention", "compaction");
  CAPTURE(way);
  SmallBroker broker;
  std::vector<const TracePoint*> lines;
  broker.world.on_points({&trace_disk_full, &trace_disk_has_space},
                         [&](const sim::TraceEvent& traced) { lines.push_back(traced.point); });
  broker.as_client([&](Env& env) {
    RawClient client(env);
    REQUIRE(create_topic(client, "t") == ErrorCode::none);
    REQUIRE(create_topic(client, "other") == ErrorCode::none);
    const std::int64_t taken = fill_up(client, "t");
    CHECK(static_cast<std::uint64_t>(taken) * filling_bytes > small_disk_bytes * 3 / 4);
    pass_time(env, 5s);
    CHECK(produce(client, "other", 0, batch_of({"x"})).error_code ==
          ErrorCode::kafka_storage_error);
    CHECK(values_of(client.call(fetch_request("t", 0, taken - 1), fetch_by_name)).size() == 1);
    CHECK(commit_as_new_group(env, client) == ErrorCode::none);
    if (way == "topic") REQUIRE(delete_topic(client, "t") == ErrorCode::none);
    if (way == "records")
      REQUIRE(delete_records(client, "t", taken / 2).error_code == ErrorCode::none);
    if (way == "retention")
      REQUIRE(set_config(client, "t", "retention.bytes", "100000") == ErrorCode::none);
    if (way == "compaction")
      REQUIRE(set_config(client, "t", "cleanup.policy", "compact") == ErrorCode::none);
    pass_time(env, way == "compaction" ? 16s : 3s);
    CHECK(produce(client, "other", 0, batch_of({"x"})).error_code == ErrorCode::none);
  });
  CHECK(lines == std::vector{&trace_disk_full, &trace_disk_has_space});
}

TEST_CASE(
    "full disk: a log's only segment is freed when all its records are deleted or compacted away") {
  const bool compacts = GENERATE(false, true);
  SmallBroker broker;
  broker.as_client([&](Env& env) {
    RawClient client(env);
    REQUIRE(create_topic(client, "t", 1, {{"cleanup.policy", compacts ? "compact" : "delete"}}) ==
            ErrorCode::none);
    for (int i = 0; i < 5; ++i)
      REQUIRE(produce(client, "t", 0, filling()).error_code == ErrorCode::none);
    const std::uint64_t used = broker.world.disk_used_bytes(broker.broker);
    broker.world.disk(broker.broker).capacity_bytes = used + 3 * filling_bytes;
    if (!compacts) REQUIRE(delete_records(client, "t", 5).error_code == ErrorCode::none);
    pass_time(env, 20s);
    CHECK(broker.world.disk_used_bytes(broker.broker) < used - 3 * filling_bytes);
  });
}

TEST_CASE(
    "full disk: a broker can restart repeatedly and delete a topic after another program fills its "
    "disk") {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    CAPTURE(seed);
    SmallBroker broker(seed);
    broker.as_client([&](Env& env) {
      RawClient client(env);
      REQUIRE(create_topic(client, "t") == ErrorCode::none);
      for (int i = 0; i < 40; ++i)
        REQUIRE(produce(client, "t", 0, filling()).error_code == ErrorCode::none);
    });
    take_the_rest(broker.world, broker.broker);
    REQUIRE(broker.stop().has_value());
    for (int i = 0; i < 2; ++i) {
      broker.world.crash(broker.broker);
      take_the_rest(broker.world, broker.broker);
      broker.start();
    }
    // The reserve file shrinks with the volume, and the other program takes the freed space.
    broker.world.run_for(2s);
    take_the_rest(broker.world, broker.broker);
    broker.world.run_for(2s);
    broker.as_client([&](Env& env) {
      RawClient client(env);
      CHECK(fill_up(client, "t") == 0);
      CHECK(values_of(client.call(fetch_request("t", 0, 39), fetch_by_name)).size() == 1);
      take_the_rest(broker.world, broker.broker);
      REQUIRE(delete_topic(client, "t") == ErrorCode::none);
      pass_time(env, 3s);
      REQUIRE(create_topic(client, "after") == ErrorCode::none);
      CHECK(produce(client, "after", 0, batch_of({"x"})).error_code == ErrorCode::none);
    });
    // The reserve is back to its full size, a tenth of the disk's capacity at the last start.
    CHECK(broker.world.disk_used_bytes(broker.broker) > 48'000);
  }
}

TEST_CASE("full disk: the reserve file shrinks when its setting is lowered") {
  const std::int64_t setting = GENERATE(0, 20'000);
  SmallBroker broker;
  REQUIRE(broker.world.disk_used_bytes(broker.broker) > small_disk_bytes / 10);
  broker.config().disk_reserve_bytes = setting;
  broker.crash_and_restart();
  broker.world.run_for(2s);
  CHECK(std::abs(static_cast<std::int64_t>(broker.world.disk_used_bytes(broker.broker)) - setting) <
        5000);
}

TEST_CASE(
    "full disk: without a reserve, a starting broker waits for space and can still be stopped") {
  BrokerWorld broker;
  broker.world.crash(broker.broker);
  take_the_rest(broker.world, broker.broker);
  broker.world.restart(broker.broker, Duration{});
  broker.world.run_for(40s);
  REQUIRE_FALSE(broker.has_ended());
  if (GENERATE(false, true)) {
    CHECK(broker.stop(1s).error() == Errc::no_space);
    return;
  }
  broker.world.disk(broker.broker).capacity_bytes = 0;
  broker.world.run_for(5s);
  broker.as_client([&](Env& env) {
    RawClient client(env);
    CHECK(create_topic(client, "t") == ErrorCode::none);
  });
}

TEST_CASE(
    "full disk: a follower stops replicating before it reaches its reserve, but still applies a "
    "deletion") {
  const auto edit = [](BrokerConfig& config) {
    config.replica_lag_time_max_ms = 1000;
    config.default_replication_factor = 3;
  };
  sim::Options options;
  options.disk.capacity_bytes = small_disk_bytes;
  ClusterWorld cluster(3, edit, options);
  std::int32_t leader = 0;
  cluster.as_client([&](Env& env) {
    RawClient client(env, ClusterWorld::address(1));
    client.call(protocol::MetadataRequest{{{{Uuid(), "t"}}}}, 3);
    pass_time(env, 1s);
    leader = metadata_of(client, {"t"}).topics.at(0).partitions.at(0).leader_id;
  });
  const sim::NodeId follower = cluster.node(leader % 3 + 1);
  constexpr std::uint64_t half = small_disk_bytes / 2;
  cluster.world.disk(follower).capacity_bytes = half;
  cluster.as_client([&](Env& env) {
    RawClient client(env, ClusterWorld::address(leader));
    const auto in_sync = [&] {
      return metadata_of(client, {"t"}).topics.at(0).partitions.at(0).isr_nodes.size();
    };
    pass_time(env, 2s);
    for (int i = 0; i < 60; ++i)
      REQUIRE(produce(client, "t", 0, filling()).error_code == ErrorCode::none);
    CHECK(in_sync() == 2);
    CHECK(cluster.world.disk_used_bytes(follower) < half - 3 * filling_bytes);
    // The new log start is inside the lagging follower's log.
    protocol::DeleteRecordsRequest deletion;
    deletion.topics = {{"t", {{0, 33}}}};
    deletion.timeout_ms = 5000;
    REQUIRE(client.call(deletion, 2).topics.at(0).partitions.at(0).error_code == ErrorCode::none);
    pass_time(env, 5s);
    CHECK(in_sync() == 3);
  });
}

}  // namespace faultline
