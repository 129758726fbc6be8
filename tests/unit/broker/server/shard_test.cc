// Tests the coordinators' driver through committed offsets: internal topics, failover, and the
// allowed responses when a log fails.
#include "base/crc32c.h"
#include "broker/coordinator/common/key_partition.h"
#include "broker/coordinator/group_coordinator.h"
#include "cluster_world.h"
#include "requests.h"

namespace faultline {
namespace {

/// A cluster with three brokers, the topic "t", and a single-partition offsets topic. Each method
/// sends one request from a new client.
struct ShardWorld {
  explicit ShardWorld(std::int32_t replicas = 3)
      : cluster(3, [replicas](BrokerConfig& config) {
          config.offsets_topic_num_partitions = 1;
          config.offsets_topic_replication_factor = replicas;
        }) {
    call(1, protocol::MetadataRequest{{{{Uuid(), "t"}}}}, 3);
  }

  template <class Request>
  client::ResponseTo<Request> call(std::int32_t broker, const Request& request, Version version) {
    client::ResponseTo<Request> response;
    cluster.as_client([&](Env& env) {
      response = RawClient(env, ClusterWorld::address(broker)).call(request, version);
    });
    return response;
  }
  protocol::FindCoordinatorResponse find(std::int32_t broker) {
    protocol::FindCoordinatorResponse found =
        call(broker, protocol::FindCoordinatorRequest{"g", 0, {}}, 3);
    cluster.world.run_for(1s);
    return found;
  }
  ErrorCode commit(std::int32_t broker, std::int64_t offset) {
    protocol::OffsetCommitRequest request;
    request.group_id = "g";
    request.topics.push_back({"t", {{0, offset, -1, std::string(4096, 'm')}}});
    return call(broker, request, 8).topics.at(0).partitions.at(0).error_code;
  }
  std::optional<std::int64_t> committed(std::int32_t broker) {
    protocol::OffsetFetchRequest request;
    request.group_id = "g";
    request.require_stable = true;
    const protocol::OffsetFetchResponse response = call(broker, request, 7);
    if (response.error_code != ErrorCode::none) return std::nullopt;
    return response.topics.at(0).partitions.at(0).committed_offset;
  }

  ClusterWorld cluster;
};

TEST_CASE("coordinator: a key's partition follows Java's hash of its UTF-16 units") {
  constexpr std::size_t all = INT32_MAX;
  CHECK(coordinator::partition_of_key("hello", all) == 99162322);
  CHECK(coordinator::partition_of_key("Hello World", all) == 862545276);  // negative in Java
  CHECK(coordinator::partition_of_key("polygenelubricants", 50) == 0);    // The hash is INT32_MIN.
  CHECK(coordinator::partition_of_key("\U0001F600", all) == 0xD83D * 31 + 0xDE00);
  CHECK(coordinator::partition_of_key("\xC3z", all) == 0xFFFD * 31 + 'z');
}

TEST_CASE(
    "coordinator: with too few brokers there is no internal topic, and the client learns why") {
  const protocol::FindCoordinatorResponse found = ShardWorld(4).find(1);
  CHECK(found.error_code == ErrorCode::coordinator_not_available);
  CHECK_THAT(*found.error_message, Catch::Matchers::ContainsSubstring("replication factor 4"));
}

TEST_CASE(
    "coordinator: an isolated coordinator neither commits nor serves stale offsets, and its "
    "successor has all offsets") {
  ShardWorld shards;
  ClusterWorld& cluster = shards.cluster;
  const std::int32_t first = shards.find(1).node_id;
  const std::int32_t other = first % 3 + 1;
  CHECK(shards.commit(other, 1) == ErrorCode::not_coordinator);
  CHECK(shards.commit(first, 1) == ErrorCode::none);
  cluster.world.partition({cluster.node(first)},
                          {cluster.node(other), cluster.node(other % 3 + 1)});
  cluster.world.run_for(10s);
  const std::int32_t second = shards.find(other).node_id;
  REQUIRE(second != first);
  CHECK(shards.committed(second) == 1);
  CHECK(shards.commit(second, 2) == ErrorCode::none);
  CHECK(shards.committed(first) == std::nullopt);
  CHECK(shards.commit(first, 3) == ErrorCode::coordinator_not_available);
  cluster.world.heal_all();
  cluster.world.run_for(10s);
  CHECK(shards.commit(first, 4) == ErrorCode::not_coordinator);
  CHECK(shards.committed(second) == 2);
}

TEST_CASE("coordinator: a commit rolled back by a full disk is forgotten") {
  ShardWorld shards(1);
  const std::int32_t broker = shards.find(1).node_id;
  sim::World& world = shards.cluster.world;
  const sim::NodeId node = shards.cluster.node(broker);
  CHECK(shards.commit(broker, 1) == ErrorCode::none);
  const std::uint64_t capacity =
      std::exchange(world.disk(node).capacity_bytes, world.disk_used_bytes(node));
  CHECK(shards.commit(broker, 2) == ErrorCode::not_coordinator);
  world.disk(node).capacity_bytes = capacity;
  world.run_for(1s);
  CHECK(shards.committed(broker) == 1);
}

TEST_CASE("produce: version 13 finds a topic by id, but cannot write to an internal topic") {
  ShardWorld shards;
  shards.find(1);
  const metadata::ClusterImage& image = shards.cluster.broker(1).image();
  const auto produce_to = [&](const Uuid& id) {
    protocol::ProduceRequest request = produce_request("", 0, batch_of({"a"}));
    request.topic_data[0].topic_id = id;
    const protocol::ProduceResponse response =
        shards.call(image.topic("t")->partitions[0].leader, request, 13);
    CHECK(response.responses.at(0).topic_id == id);
    return only(response).error_code;
  };
  CHECK(produce_to(image.topic("t")->id) == ErrorCode::none);
  CHECK(produce_to(Uuid::of(7, 7)) == ErrorCode::unknown_topic_id);
  CHECK(produce_to(image.topic("__consumer_offsets")->id) == ErrorCode::invalid_topic_exception);
}

TEST_CASE("coordinator: a load skips a record without a key and stops at an unreadable batch") {
  const bool is_readable = GENERATE(true, false);
  ShardWorld shards(1);
  const std::int32_t broker = shards.find(1).node_id;
  REQUIRE(shards.commit(broker, 1) == ErrorCode::none);
  shards.cluster.as_client([&](Env&) {
    std::string bytes(as_text(batch_of({"no key"})));
    if (!is_readable) bytes[61] = 0x7e;  // The first record is longer than the batch.
    const std::uint32_t crc = crc32c(as_bytes(bytes).subspan(21));
    for (std::size_t i = 0; i < 4; ++i) bytes[20 - i] = static_cast<char>(crc >> 8 * i);
    const auto log = shards.cluster.broker(broker).replicas().partition("__consumer_offsets", 0);
    log.value()->append_own(protocol::BatchView::parse(Slice::copy_of(bytes)).value()).value();
  });
  REQUIRE(shards.commit(broker, 2) == ErrorCode::none);
  REQUIRE(shards.cluster.stop(broker).has_value());
  shards.cluster.start(broker);
  shards.cluster.world.run_for(3s);
  CHECK(shards.committed(broker) == (is_readable ? std::optional(2) : std::nullopt));
}

TEST_CASE("coordinator: groups that do not fit into a response of 128 MiB are left out") {
  ShardWorld shards(1);
  const std::int32_t broker = shards.find(1).node_id;
  shards.cluster.as_client([&](Env&) {
    const std::vector<std::size_t> sizes{1, 128 << 20, (128 << 20) + 1, 1};
    std::vector<std::size_t> decided;
    const coordinator::ManyGroups groups{
        .ids = {"a", "b", "c", "d"},
        .response_bytes = [&](const auto&, std::size_t i) { return sizes[i]; },
        .decide = [&](auto&, auto&, std::size_t i) { decided.push_back(i); }};
    MemoryPool pool(1 << 30);
    MemoryAccount account(pool);
    MemoryCharge memory(account);
    const auto verdicts = shards.cluster.broker(broker).groups().decide_each(groups, memory);
    CHECK(verdicts.at(1).error == ErrorCode::coordinator_load_in_progress);
    CHECK(verdicts.at(2).error == ErrorCode::message_too_large);
    CHECK(decided == std::vector<std::size_t>{0, 3});
  });
}

}  // namespace
}  // namespace faultline
