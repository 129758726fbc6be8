// Tests transactions over the wire protocol: the response to each request version, and what
// consumers see.
#include "broker/compaction/thinned_batch.h"
#include "broker/coordinator/transaction_coordinator.h"
#include "broker/protocol/client_batches.h"
#include "broker/protocol/marker.h"
#include "cluster_world.h"
#include "requests.h"

namespace faultline {
namespace {

void with_one_coordinator(BrokerConfig& config) {
  config.transaction_state_log_num_partitions = config.offsets_topic_num_partitions = 1;
  config.default_replication_factor = 1;  // a partition is offline while its broker is down
}

/// A transactional producer that is connected to its coordinator.
struct Transactor {
  Transactor(Env& world, const Endpoint& any)
      : env(world), node(find(env, any)), client(env, {node.host, 9092}) {
    create_topic(client, "t", 3);
    rest();
    init();
  }

  static protocol::FindCoordinatorResponse find(Env& env, const Endpoint& any) {
    return RawClient(env, any).call(protocol::FindCoordinatorRequest{"x", 1, {}}, 3);
  }
  void rest(Duration time = 1s) { sleep_until(after(env.clock.now(), time)).value(); }
  void init() {
    const auto response = client.call(protocol::InitProducerIdRequest{"x", 20'000}, 4);
    REQUIRE(response.error_code == ErrorCode::none);
    id = response.producer_id;
    epoch = response.producer_epoch;
  }
  std::vector<ErrorCode> add(const std::vector<std::int32_t>& partitions, Version version = 3) {
    const auto response = client.call(
        protocol::AddPartitionsToTxnRequest{{}, "x", id, epoch, {{"t", partitions}}}, version);
    std::vector<ErrorCode> codes;
    for (const auto& result : response.results_by_topic_v3_and_below.at(0).results_by_partition)
      codes.push_back(result.partition_error_code);
    return codes;
  }
  protocol::ProduceRequest request(std::int32_t sequence, std::int32_t partition = 0) const {
    protocol::ProduceRequest made = produce_request("t", partition,
                                                    batch_of({"v"}, 1000,
                                                             {.producer_id = id,
                                                              .producer_epoch = epoch,
                                                              .base_sequence = sequence,
                                                              .transactional = true}));
    made.transactional_id = "x";
    return made;
  }
  ErrorCode write(std::int32_t sequence, Version version = 12) {
    return only(client.call(request(sequence), version)).error_code;
  }
  ErrorCode end(bool commit, Version version = 5) {
    const auto response = client.call(protocol::EndTxnRequest{"x", id, epoch, commit}, version);
    if (response.producer_id >= 0) epoch = response.producer_epoch;
    return response.error_code;
  }
  protocol::FetchResponse::Topic::Partition read_committed(std::int64_t offset = 0,
                                                           std::int32_t wait_ms = 500) {
    protocol::FetchRequest fetch = fetch_request("t", 0, offset, {.max_wait_ms = wait_ms});
    fetch.isolation_level = 1;
    return only(client.call(fetch, fetch_by_name));
  }
  protocol::DescribeTransactionsResponse::Transaction described(const std::string& name = "x") {
    return client.call(protocol::DescribeTransactionsRequest{{name}}, 0).transaction_states.at(0);
  }
  protocol::MetadataResponse::Topic::Partition partition_elsewhere() {
    const auto partitions = metadata_of(client, {"t"}).topics.at(0).partitions;
    return partitions.at(partitions.at(0).leader_id == node.node_id ? 1 : 0);
  }

  Env& env;
  protocol::FindCoordinatorResponse node;
  RawClient client;
  std::int64_t id = -1;
  std::int16_t epoch = -1;
};

void on_one_broker(const std::function<void(Transactor&)>& body, bool verifies = true) {
  BrokerConfig config = test_config();
  with_one_coordinator(config);
  config.transaction_partition_verification_enable = verifies;
  BrokerWorld(config).as_client([&](Env& env) {
    Transactor producer(env, broker_address);
    body(producer);
  });
}

}  // namespace

TEST_CASE(
    "transactions: read_committed waits at an open transaction, and is told which ones were "
    "aborted") {
  on_one_broker([](Transactor& producer) {
    REQUIRE(producer.write(0) == ErrorCode::none);
    const Time before = producer.env.clock.now();
    const auto open = producer.read_committed();
    CHECK(producer.env.clock.now() - before >= 500ms);
    CHECK(open.records.empty());
    CHECK(open.last_stable_offset == 0);
    CHECK(open.high_watermark == 1);
    protocol::ListOffsetsRequest offsets;
    offsets.isolation_level = 1;
    offsets.topics.push_back({"t", {{.timestamp = latest}}});
    CHECK(producer.client.call(offsets, 8).topics.at(0).partitions.at(0).offset == 0);

    REQUIRE(producer.end(false) == ErrorCode::none);
    // The next write needs no retry, because the broker holds it until the marker is written.
    REQUIRE(producer.write(0) == ErrorCode::none);
    REQUIRE(producer.end(true) == ErrorCode::none);
    const auto second = producer.read_committed(2);
    CHECK(second.last_stable_offset == 4);
    CHECK(second.aborted_transactions.value().empty());
    const auto aborted = producer.read_committed().aborted_transactions.value();
    CHECK(aborted == decltype(aborted){{producer.id, 0}});
    CHECK(
        !only(producer.client.call(fetch_request("t", 0, 0), fetch_by_name)).aborted_transactions);
  });
}

TEST_CASE(
    "transactions: below Produce 12 a write is accepted only between AddPartitionsToTxn and the "
    "marker") {
  on_one_broker([](Transactor& producer) {
    CHECK(producer.add({0, 9}) ==
          std::vector{ErrorCode::operation_not_attempted, ErrorCode::unknown_topic_or_partition});
    CHECK(producer.write(0, 10) == ErrorCode::invalid_txn_state);
    CHECK(producer.add({0}).at(0) == ErrorCode::none);
    CHECK(producer.write(0, 11) == ErrorCode::none);
    CHECK(producer.end(true, 4) == ErrorCode::none);
    producer.rest();
    CHECK(producer.write(1, 11) == ErrorCode::transaction_abortable);
  });
}

TEST_CASE(
    "transactions: a consumer gets Kafka's marker, and the log keeps the offset of the decision") {
  ClusterWorld cluster(1, [](BrokerConfig& config) {
    with_one_coordinator(config);
    config.transaction_state_log_replication_factor = config.transaction_state_log_min_isr = 1;
  });
  cluster.as_client([&](Env& env) {
    Transactor producer(env, ClusterWorld::address(1));
    REQUIRE(producer.add({0}).at(0) == ErrorCode::none);
    REQUIRE(producer.write(0, 11) == ErrorCode::none);
    REQUIRE(producer.end(true, 4) == ErrorCode::none);
    const auto seen =
        protocol::BatchView::parse(producer.read_committed(1).records.joined()).value();
    CHECK(seen.size() == 78);
    CHECK(seen.crc_matches());
    CHECK(seen.base_offset() == 1);
    CHECK(protocol::read_marker(seen) ==
          protocol::MarkerRecord{.commit = true, .coordinator_epoch = 0});

    protocol::FetchRequest repair = fetch_request("t", 0, 1);
    repair.topics.at(0).topic_id = metadata_of(producer.client, {"t"}).topics.at(0).topic_id;
    repair.replica_state = {-1, 1};
    RawClient member(ClusterWorld::connect_as_member(env, 1));
    const auto stored =
        protocol::BatchView::parse(only(member.call(repair, 15)).records.joined()).value();
    CHECK(protocol::read_marker(stored).value().decision_offset >= 0);
  });
}

TEST_CASE(
    "transactions: consumers do not see the purged flag, and a corrupt batch keeps its wrong "
    "checksum") {
  const auto seen = [](const protocol::BatchView& stored) {
    return protocol::as_clients_see(stored.bytes()).joined();
  };
  CHECK(as_text(seen(compaction::filler(3, 9, 1, true))) ==
        as_text(compaction::filler(3, 9, 1, false).bytes()));
  const protocol::BatchView marker = protocol::marker_batch(7, 0, {true, 2, 55}, 1000);
  CHECK(as_text(seen(marker)) ==
        as_text(protocol::marker_batch(7, 0, {true, 2, -1}, 1000).bytes()));
  marker.bytes().writable()[marker.size() - 1] ^= 1;
  CHECK(!protocol::BatchView::parse(seen(marker)).value().crc_matches());
}

TEST_CASE(
    "transactions: an empty transaction can be committed, and a transactional batch needs the "
    "transactional id") {
  on_one_broker([](Transactor& producer) {
    CHECK(producer.add({}).empty());
    CHECK(producer.end(true, 3) == ErrorCode::none);
    protocol::ProduceRequest unnamed = producer.request(0);
    unnamed.transactional_id.reset();
    CHECK(only(producer.client.call(unnamed, 9)).error_code ==
          ErrorCode::transactional_id_authorization_failed);
  });
}

TEST_CASE("transactions: a later batch does not overtake a first batch that must be resent") {
  on_one_broker([](Transactor& producer) {
    CHECK(producer.write(1) == ErrorCode::out_of_order_sequence_number);
    // Markers exceed this limit, but it does not apply to them.
    REQUIRE(set_config(producer.client, "t", "max.message.bytes", "70") == ErrorCode::none);
    REQUIRE(producer.end(false, 4) == ErrorCode::none);
    CHECK(only(producer.client.call(producer.request(0, 1), 11)).error_code ==
          ErrorCode::not_enough_replicas);
    REQUIRE(producer.add({1}).at(0) == ErrorCode::none);
    CHECK(only(producer.client.call(producer.request(1, 1), 11)).error_code ==
          ErrorCode::not_enough_replicas);
    CHECK(only(producer.client.call(producer.request(0, 1), 11)).error_code == ErrorCode::none);
  });
}

// In an empty log, the broker defers a gap even if it has recorded no refusal. Here the log has a
// record, so the order depends on the recorded refusal alone (KAFKA-14920).
TEST_CASE("transactions: a refused first batch is not overtaken in a partition that has records") {
  on_one_broker([](Transactor& producer) {
    REQUIRE(produce(producer.client, "t", 0, batch_of({"other"})).error_code == ErrorCode::none);
    // The first batch arrives while the coordinator is still ending the previous transaction.
    REQUIRE(producer.add({1}).at(0) == ErrorCode::none);
    REQUIRE(producer.end(false, 4) == ErrorCode::none);
    REQUIRE(producer.write(0, 11) == ErrorCode::not_enough_replicas);

    REQUIRE(producer.add({0}).at(0) == ErrorCode::none);
    CHECK(producer.write(1, 11) == ErrorCode::not_enough_replicas);
    CHECK(only(producer.client.call(producer.request(0), 11)).base_offset == 1);
    CHECK(only(producer.client.call(producer.request(1), 11)).base_offset == 2);
  });
}

TEST_CASE(
    "transactions: a timeout or a new producer aborts and fences, with the right error for each "
    "version") {
  const bool by_timeout = GENERATE(false, true);
  on_one_broker([&](Transactor& producer) {
    REQUIRE(producer.write(0) == ErrorCode::none);
    by_timeout ? producer.rest(20s) : producer.init();
    producer.epoch = 0;
    CHECK(producer.read_committed().aborted_transactions.value().size() == 1);
    CHECK(producer.write(1) == ErrorCode::invalid_producer_epoch);
    CHECK(producer.add({0}, 1).at(0) == ErrorCode::invalid_producer_epoch);
    CHECK(producer.end(true, 2) == ErrorCode::producer_fenced);
  });
}

TEST_CASE(
    "transactions: an operator can find and abort a hanging transaction, but cannot commit it") {
  const auto body = [](Transactor& producer) {
    REQUIRE(producer.write(0, 11) == ErrorCode::none);
    const auto in_partition = [&] {
      return producer.client.call(protocol::DescribeProducersRequest{{{"t", {0}}}}, 0)
          .topics.at(0)
          .partitions.at(0)
          .active_producers.at(0);
    };
    CHECK(in_partition().current_txn_start_offset == 0);
    CHECK(producer.described().transaction_state == "Empty");
    const auto mark = [&](bool commit) {
      const protocol::WriteTxnMarkersRequest request{
          {{producer.id, producer.epoch, commit, {{"t", {0}}}, INT32_MAX}}};
      return producer.client.call(request, 1)
          .markers.at(0)
          .topics.at(0)
          .partitions.at(0)
          .error_code;
    };
    CHECK(mark(true) == ErrorCode::cluster_authorization_failed);
    CHECK(mark(false) == ErrorCode::none);
    CHECK(in_partition().coordinator_epoch == 0);
    CHECK(producer.read_committed().last_stable_offset == 2);
  };
  on_one_broker(body, false);
}

TEST_CASE("transactions: a large pattern is not matched against a very long id") {
  on_one_broker([](Transactor& producer) {
    const auto list = [&](const std::string& pattern) {
      return producer.client.call(protocol::ListTransactionsRequest{{}, {}, -1, pattern}, 2);
    };
    CHECK(list("[ab]*a[ab]{999}").error_code == ErrorCode::none);
    const protocol::InitProducerIdRequest long_id{std::string(32'000, 'a'), 20'000};
    REQUIRE(producer.client.call(long_id, 4).error_code == ErrorCode::none);
    CHECK(list("[ab]*a[ab]{999}").error_code == ErrorCode::invalid_regular_expression);
    CHECK(list("a.*").transaction_states.size() == 1);
  });
}

TEST_CASE(
    "transactions: they can be listed by state, producer, age and name, and end even if their "
    "topic is deleted") {
  on_one_broker([](Transactor& producer) {
    REQUIRE(producer.write(0) == ErrorCode::none);
    REQUIRE(producer.client
                .call(protocol::AddOffsetsToTxnRequest{"x", producer.id, producer.epoch, "g"}, 3)
                .error_code == ErrorCode::none);
    producer.rest();
    const auto list = [&](const protocol::ListTransactionsRequest& request) {
      return producer.client.call(request, 2);
    };
    CHECK(list({{"Ongoing"}, {producer.id}, 500, "x|y"}).transaction_states.size() == 1);
    CHECK(list({{"Odd", "Dead"}, {}, -1, {}}).unknown_state_filters ==
          std::vector<std::string>{"Odd"});
    CHECK(list({{"Empty"}, {}, -1, {}}).transaction_states.empty());
    CHECK(list({{}, {1}, -1, {}}).transaction_states.empty());
    CHECK(list({{}, {}, 5000, {}}).transaction_states.empty());
    CHECK(list({{}, {}, -1, "y"}).transaction_states.empty());
    CHECK(list({{}, {}, -1, "("}).error_code == ErrorCode::invalid_regular_expression);
    CHECK(producer.described("y").error_code == ErrorCode::transactional_id_not_found);
    CHECK(producer.described().topics.size() == 2);
    REQUIRE(delete_topic(producer.client, "t") == ErrorCode::none);
    REQUIRE(producer.end(true) == ErrorCode::none);
    producer.rest();
    CHECK(producer.described().transaction_state == "CompleteCommit");
  });
}

TEST_CASE(
    "transactions: pipelined writes stay in order during a call to a remote coordinator, and "
    "markers wait for a leader") {
  ClusterWorld cluster(brokers, with_one_coordinator);
  protocol::MetadataResponse::Topic::Partition far;
  cluster.as_client([&](Env& env) {
    Transactor producer(env, ClusterWorld::address(1));
    far = producer.partition_elsewhere();
    RawClient leader(env, ClusterWorld::address(far.leader_id));
    for (std::int32_t i = 0; i < 5; ++i) leader.send(producer.request(i, far.partition_index), 12);
    for (std::int32_t i = 0; i < 5; ++i)
      CHECK(only(leader.receive<protocol::ProduceResponse>(12)).base_offset == i);
    cluster.begin_stop(far.leader_id);
    producer.rest(5s);
    CHECK(producer.end(true) == ErrorCode::none);
    producer.rest(60s);
    CHECK(producer.described().transaction_state == "PrepareCommit");
  });
  cluster.start(far.leader_id);
  cluster.world.run_for(2s);
  CHECK(cluster.broker(far.leader_id)
            .replicas()
            .partition("t", far.partition_index)
            .value()
            ->last_stable_offset() == 6);
}

TEST_CASE(
    "transactions: a marker between the coordinator's response and the append breaks the guard") {
  ClusterWorld cluster(brokers, with_one_coordinator);
  cluster.as_client([&](Env& env) {
    Transactor producer(env, ClusterWorld::address(1));
    const auto far = producer.partition_elsewhere();
    const Partition& partition =
        *cluster.broker(far.leader_id).replicas().partition("t", far.partition_index).value();
    const TransactionGuard guard = partition.take_guard(producer.id, producer.epoch).value();
    REQUIRE(producer.add({far.partition_index}).at(0) == ErrorCode::none);
    CHECK(partition.check_guard(guard).has_value());
    REQUIRE(producer.end(false, 4) == ErrorCode::none);
    producer.rest();
    CHECK(partition.check_guard(guard).error().code == ErrorCode::concurrent_transactions);
  });
}

TEST_CASE("transactions: one that begins without partitions is committed before the response") {
  ClusterWorld cluster(brokers, with_one_coordinator);
  cluster.as_client([&](Env& env) {
    Transactor producer(env, ClusterWorld::address(1));
    const auto log = cluster.broker(producer.node.node_id)
                         .replicas()
                         .partition("__transaction_state", 0)
                         .value();
    const std::int64_t end = log->log_end_offset();
    CHECK(producer.add({}).empty());
    CHECK(log->high_watermark() == end + 1);
  });
}

TEST_CASE("transactions: a write is refused if its id is too long or no coordinator exists") {
  BrokerWorld().as_client([](Env& env) {
    RawClient client(env);
    create_topic(client, "t");
    const std::int64_t id = client.call(protocol::InitProducerIdRequest{}, 4).producer_id;
    auto request = produce_request(
        "t", 0,
        batch_of(
            {"v"}, 1000,
            {.producer_id = id, .producer_epoch = 0, .base_sequence = 0, .transactional = true}));
    request.transactional_id = std::string(INT16_MAX, 'x');
    const ErrorCode longest = only(client.call(request, 12)).error_code;
    request.transactional_id->push_back('x');
    const ErrorCode too_long = only(client.call(request, 12)).error_code;
    const std::int64_t end = list_offset(client, "t", latest).offset;
    CHECK(longest == ErrorCode::not_enough_replicas);
    CHECK(too_long == ErrorCode::invalid_producer_id_mapping);
    CHECK(end == 0);
  });
}

TEST_CASE("transactions: the coordinator reports its limit once long ids have used their share") {
  ClusterWorld cluster(1, [](BrokerConfig& config) {
    with_one_coordinator(config);
    config.transaction_state_log_replication_factor = config.transaction_state_log_min_isr = 1;
    config.transaction_coordinator_max_bytes = 200'000;
  });
  cluster.as_client([&](Env& env) {
    Transactor producer(env, ClusterWorld::address(1));
    CHECK_FALSE(cluster.broker(1).transactions().is_full());
    for (std::size_t size = 30'000; size > 4000; size -= 1000)
      producer.client.call(protocol::InitProducerIdRequest{std::string(size, 'x'), 20'000}, 4);
    CHECK(cluster.broker(1).transactions().is_full());
    producer.init();
  });
}

}  // namespace faultline
