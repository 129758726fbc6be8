// Tests that a refused batch causes no reordering and no duplicates. It covers the batches after a
// refused batch, and followers that cannot write.
#include <algorithm>

#include "cluster_world.h"
#include "replicated_topic.h"
#include "requests.h"

namespace faultline {
namespace {

constexpr ErrorCode deferred_code = ErrorCode::not_enough_replicas;

void let_pass(Env& env, Duration time) { sleep_until(after(env.clock.now(), time)).value(); }

/// An idempotent producer of the partition t-0. Each batch has one record.
struct NumberingProducer {
  explicit NumberingProducer(RawClient& client)
      : id(client.call(protocol::InitProducerIdRequest{}, 4).producer_id) {}

  Slice batch(std::int32_t sequence, std::size_t bytes = 1) const {
    protocol::BatchOptions options;
    options.producer_id = id;
    options.producer_epoch = 0;
    options.base_sequence = sequence;
    return batch_of({std::string(bytes, 'x')}, 1'700'000'000'000, options);
  }
  ErrorCode send(RawClient& client, std::int32_t sequence) const {
    return produce(client, "t", 0, batch(sequence)).error_code;
  }

  std::int64_t id;
};

/// Requires: batch 1 of `known` and batch 0 of `fresh` were refused, and the cause has ended.
void check_order_is_kept(RawClient& client, const NumberingProducer& known,
                         const NumberingProducer& fresh) {
  CHECK(known.send(client, 2) == deferred_code);
  CHECK(fresh.send(client, 1) == deferred_code);
  for (const std::int32_t sequence : {1, 2}) CHECK(known.send(client, sequence) == ErrorCode::none);
  for (const std::int32_t sequence : {0, 1}) CHECK(fresh.send(client, sequence) == ErrorCode::none);
  CHECK(known.send(client, 4) == ErrorCode::out_of_order_sequence_number);
}

void fill_disk(sim::World& world, sim::NodeId node) {
  world.disk(node).capacity_bytes = world.disk_used_bytes(node);
}

ErrorCode create_on_all(RawClient& client, const std::string& min_insync_replicas) {
  protocol::CreateTopicsRequest request;
  request.timeout_ms = 30'000;
  auto& topic = request.topics.emplace_back();
  topic.name = "t";
  topic.num_partitions = -1;
  topic.replication_factor = -1;
  topic.assignments.push_back({0, {1, 2, 3}});
  topic.configs.push_back({"min.insync.replicas", min_insync_replicas});
  return client.call(request, 7).topics.at(0).error_code;
}

}  // namespace

TEST_CASE(
    "refusal: on a full disk all batches in flight get the same error, and keep their order "
    "afterwards") {
  BrokerWorld broker;
  broker.world.disk(broker.broker).capacity_bytes = 1 << 20;
  broker.crash_and_restart();
  broker.as_client([&](Env& env) {
    RawClient client(env);
    REQUIRE(create_topic(client, "t") == ErrorCode::none);
    const NumberingProducer known(client);
    const NumberingProducer fresh(client);
    REQUIRE(known.send(client, 0) == ErrorCode::none);

    fill_disk(broker.world, broker.broker);
    let_pass(env, 3s);
    for (const std::int32_t sequence : {1, 2})
      CHECK(known.send(client, sequence) == ErrorCode::kafka_storage_error);
    for (const std::int32_t sequence : {0, 1})
      CHECK(fresh.send(client, sequence) == ErrorCode::kafka_storage_error);
    CHECK(known.send(client, 0) == ErrorCode::none);

    broker.world.disk(broker.broker).capacity_bytes = 4 << 20;
    let_pass(env, 10s);
    check_order_is_kept(client, known, fresh);
  });
}

TEST_CASE(
    "refusal: a rolled-back batch is not overtaken, even if its request expects no response") {
  BrokerConfig config = test_config();
  config.disk_reserve_bytes = 0;
  BrokerWorld broker(config);
  broker.as_client([&](Env& env) {
    RawClient client(env);
    REQUIRE(create_topic(client, "t") == ErrorCode::none);
    const NumberingProducer known(client);
    const NumberingProducer fresh(client);
    REQUIRE(known.send(client, 0) == ErrorCode::none);

    const auto capacity = broker.world.disk(broker.broker).capacity_bytes;
    fill_disk(broker.world, broker.broker);
    RawClient first(env);
    RawClient second(env);
    first.send(produce_request("t", 0, known.batch(1, 20'000), 0), newest_produce);
    second.send(produce_request("t", 0, fresh.batch(0, 20'000), 0), newest_produce);
    let_pass(env, 20ms);

    broker.world.disk(broker.broker).capacity_bytes = capacity;
    let_pass(env, 3s);
    check_order_is_kept(client, known, fresh);
  });
}

TEST_CASE(
    "refusal: a first batch sent before its topic existed is not overtaken, unless the broker "
    "emulates Kafka") {
  BrokerConfig config = test_config();
  config.own.defers_after_refusal = GENERATE(true, false);
  const bool has_other_records = GENERATE(true, false);
  BrokerWorld broker(config);
  broker.as_client([&](Env& env) {
    RawClient client(env);
    const NumberingProducer producer(client);
    REQUIRE(producer.send(client, 0) == ErrorCode::unknown_topic_or_partition);
    REQUIRE(create_topic(client, "t") == ErrorCode::none);
    if (has_other_records)
      REQUIRE(produce(client, "t", 0, batch_of({"other"})).error_code == ErrorCode::none);

    const bool defers = config.own.defers_after_refusal;
    CHECK(producer.send(client, 1) == (defers ? deferred_code : ErrorCode::none));
    CHECK(producer.send(client, 0) ==
          (defers ? ErrorCode::none : ErrorCode::out_of_order_sequence_number));
    CHECK(producer.send(client, 1) == ErrorCode::none);
  });
}

TEST_CASE(
    "refusal: a producer continues its sequence after its topic is recreated or its records are "
    "deleted") {
  BrokerWorld broker;
  broker.as_client([&](Env& env) {
    RawClient client(env);
    const NumberingProducer producer(client);
    REQUIRE(create_topic(client, "t") == ErrorCode::none);
    CHECK(producer.send(client, 40) == deferred_code);
    let_pass(env, replication::RefusedBatches::presumed_for);
    CHECK(producer.send(client, 40) == ErrorCode::none);

    REQUIRE(delete_records(client, "t", 1).error_code == ErrorCode::none);
    CHECK(producer.send(client, 41) == ErrorCode::none);
    // This producer looks like one whose state has expired.
    CHECK(NumberingProducer(client).send(client, 7) == ErrorCode::none);
  });
}

TEST_CASE("refusal: batches keep their order after too few in-sync replicas") {
  ClusterWorld cluster(brokers);
  cluster.as_client([&](Env& env) {
    RawClient client(env, ClusterWorld::address(1));
    REQUIRE(create_on_all(client, "3") == ErrorCode::none);
    produce_to_leader(env, client, "t", "other");
    const NumberingProducer known(client);
    const NumberingProducer fresh(client);
    REQUIRE(known.send(client, 0) == ErrorCode::none);

    cluster.world.schedule(cluster.world.now(), [&] { cluster.crash(3); });
    let_pass(env, 10s);
    REQUIRE(known.send(client, 1) == ErrorCode::not_enough_replicas);
    REQUIRE(fresh.send(client, 0) == ErrorCode::not_enough_replicas);

    REQUIRE(set_config(client, "t", "min.insync.replicas", "2") == ErrorCode::none);
    let_pass(env, 1s);
    check_order_is_kept(client, known, fresh);
  });
}

TEST_CASE(
    "refusal: a new leader waits for batches that it refused, and for a first batch sent to the "
    "old leader") {
  ClusterWorld cluster(brokers);
  cluster.as_client([&](Env& env) {
    RawClient old_leader(env, ClusterWorld::address(1));
    RawClient client(env, ClusterWorld::address(2));
    REQUIRE(create_on_all(old_leader, "2") == ErrorCode::none);
    produce_to_leader(env, old_leader, "t", "other");
    const NumberingProducer known(client);
    const NumberingProducer fresh(client);
    REQUIRE(known.send(old_leader, 0) == ErrorCode::none);
    REQUIRE(known.send(client, 1) == ErrorCode::not_leader_or_follower);

    cluster.world.schedule(cluster.world.now(), [&] { cluster.crash(1); });
    let_pass(env, 10s);
    REQUIRE(partition_of(client, "t").leader_id == 2);
    check_order_is_kept(client, known, fresh);
  });
}

TEST_CASE(
    "refusal: a follower that cannot write leaves the ISR within two seconds, and comes back") {
  const bool has_reserve = GENERATE(true, false);
  const bool has_log = GENERATE(true, false);
  CAPTURE(has_reserve, has_log);
  ClusterWorld cluster(brokers, [&](BrokerConfig& config) {
    config.disk_reserve_bytes = has_reserve ? 1 << 20 : 0;
  });
  cluster.as_client([&](Env& env) {
    RawClient client(env, ClusterWorld::address(1));
    const auto capacity = cluster.world.disk(cluster.node(3)).capacity_bytes;
    if (has_log) REQUIRE(create_on_all(client, "2") == ErrorCode::none);
    let_pass(env, quiet);
    fill_disk(cluster.world, cluster.node(3));
    let_pass(env, 3s);
    if (!has_log) REQUIRE(create_on_all(client, "2") == ErrorCode::none);

    const Time began = env.clock.now();
    produce_to_leader(env, client, "t", std::string(100'000, 'x'));
    CHECK(env.clock.now() - began < 2s);
    let_pass(env, quiet);
    CHECK(std::ranges::count(partition_of(client, "t").isr_nodes, 3) == 0);

    cluster.world.disk(cluster.node(3)).capacity_bytes = capacity;
    let_pass(env, quiet);
    CHECK(partition_of(client, "t").isr_nodes.size() == 3);
  });
}

}  // namespace faultline
