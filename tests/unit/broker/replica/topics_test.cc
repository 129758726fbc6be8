// Tests how replicas handle topics that are created, changed and deleted.
#include "replica_cluster.h"

using namespace faultline;
using namespace faultline::testing;
using Values = std::vector<std::string>;

namespace {

TopicIdPartition many(ReplicaCluster& cluster, const std::string& topic, int partitions,
                      const std::vector<BrokerId>& replicas) {
  controller::NewTopic wanted;
  wanted.name = topic;
  wanted.assignment.assign(static_cast<std::size_t>(partitions), replicas);
  const auto created = cluster.controller().create_topic(wanted, false);
  REQUIRE(created.has_value());
  cluster.commit();
  REQUIRE(cluster.run_until([&] {
    return std::ranges::all_of(replicas, [&](BrokerId broker) {
      return cluster.replicas(broker).applied() >= cluster.image().applied();
    });
  }));
  return {created->id, 0};
}

}  // namespace

TEST_CASE(
    "topics: a deleted topic is removed from every broker, and a recreated topic starts empty") {
  ReplicaCluster cluster;
  const TopicIdPartition first = cluster.topic("orders", {1, 2});
  CHECK(cluster.produce_now(1, first, "a") == ErrorCode::none);
  const auto waits = cluster.produce(1, first, "b", -1, 60s);
  REQUIRE(cluster.controller().delete_topic(first.topic_id).has_value());
  cluster.commit();
  // Recreate the topic immediately, while the old logs still exist.
  const TopicIdPartition second = cluster.topic("orders", {1, 2});
  REQUIRE(cluster.run_until([&] { return !waits->pending(); }));
  CHECK_FALSE(cluster.has(1, first));
  CHECK(cluster.replicas(1).partition(first.topic_id, 0).error().code ==
        ErrorCode::unknown_topic_id);
  CHECK(cluster.produce_now(1, second, "c") == ErrorCode::none);
  CHECK(cluster.log_of(1, second) == Values{"c"});
  CHECK(cluster.log_of(2, second) == Values{"c"});
}

TEST_CASE("topics: a returning broker drops deleted logs only once its metadata is up to date") {
  ReplicaCluster cluster;
  const TopicIdPartition gone = cluster.topic("gone", {1, 2});
  const TopicIdPartition kept = cluster.topic("kept", {1, 2});
  CHECK(cluster.produce_now(1, gone, "a") == ErrorCode::none);
  CHECK(cluster.produce_now(1, kept, "b") == ErrorCode::none);
  cluster.world().crash(cluster.node(2));
  REQUIRE(cluster.controller().delete_topic(gone.topic_id).has_value());
  cluster.commit();
  cluster.cut_from_controller(2);
  cluster.start(2);
  REQUIRE(cluster.run_until([&] { return cluster.up(2); }));
  cluster.run_for(2s);
  CHECK(cluster.replicas(2).partitions().size() == 2);
  CHECK(cluster.replicas(2).applied() == 0);
  cluster.cut_from_controller(2, false);
  REQUIRE(cluster.run_until([&] { return cluster.settled(kept); }));
  REQUIRE(cluster.run_until([&] { return cluster.replicas(2).partitions().size() == 1; }));
  CHECK(cluster.log_of(2, kept) == Values{"b"});
  cluster.stop_in_order(2);
  cluster.start(2);
  REQUIRE(cluster.run_until([&] { return cluster.settled(kept); }));
  CHECK(cluster.replicas(2).partitions().size() == 1);
}

TEST_CASE(
    "topics: a log that the metadata lack is erased only if they continue those that had it") {
  const bool is_restored = GENERATE(false, true);
  const bool is_disk_full = GENERATE(false, true);
  ReplicaCluster cluster;
  const TopicIdPartition gone = cluster.topic("gone", {1, 2});
  CHECK(cluster.produce_now(1, gone, "precious") == ErrorCode::none);
  cluster.world().crash(cluster.node(2));
  REQUIRE(cluster.controller().delete_topic(gone.topic_id).has_value());
  cluster.commit();
  if (is_restored) cluster.lose_history();
  cluster.cut_from_controller(2);
  cluster.start(2);
  REQUIRE(cluster.run_until([&] { return cluster.up(2); }));
  cluster.run_for(1s);
  if (is_disk_full) cluster.world().disk(cluster.node(2)).capacity_bytes = 1;
  cluster.cut_from_controller(2, false);
  cluster.run_for(30s);

  CHECK(cluster.replicas(2).partitions().empty());
  const auto has_record = [](const sim::DiskImage::Entry& file) {
    return file.content && as_text(*file.content).find("precious") != std::string_view::npos;
  };
  CHECK(std::ranges::any_of(cluster.world().back_up(cluster.node(2)).entries, has_record) ==
        is_restored);
}

TEST_CASE(
    "topics: a broker survives a power loss at any point while an active log is being deleted") {
  const Duration written_for = GENERATE(20us, 60us, 100us, 150us, 200us, 300us, 500us, 900us);
  for (Duration delay = 0us; delay < 2ms; delay += 20us) {
    ReplicaCluster cluster;
    const TopicIdPartition name = cluster.topic("orders", {1, 2});
    const auto waits = cluster.produce(1, name, "a");
    cluster.run_for(written_for);
    REQUIRE(cluster.controller().delete_topic(name.topic_id).has_value());
    cluster.commit();
    cluster.run_for(delay);
    cluster.power_loss(1, 10ms);
    REQUIRE(cluster.run_until(
        [&] { return cluster.up(1) && cluster.replicas(1).partitions().empty(); }));
    cluster.run_for(1s);
    for (const DirectoryEntry& entry : cluster.world().peek_directory(cluster.node(1), ""))
      CHECK(!entry.is_directory);
  }
}

TEST_CASE(
    "topics: a reassigned partition is copied to its new broker and dropped from the old one") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1, 2});
  CHECK(cluster.produce_now(1, name, "a") == ErrorCode::none);
  REQUIRE(cluster.controller().reassign(name, std::vector<BrokerId>{2, 3}).has_value());
  cluster.commit();
  REQUIRE(cluster.run_until([&] {
    return cluster.at(name).replicas == std::vector<BrokerId>{2, 3} && cluster.settled(name);
  }));
  CHECK(cluster.log_of(3, name) == Values{"a"});
  REQUIRE(cluster.run_until([&] { return cluster.replicas(1).partitions().empty(); }));
  CHECK(cluster.replicas(1).partition("orders", 0).error().code ==
        ErrorCode::not_leader_or_follower);
  CHECK(cluster.produce_now(cluster.at(name).leader, name, "b") == ErrorCode::none);
}

TEST_CASE(
    "topics: a replica that is removed and re-added while its leader is silent resumes fetching") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1, 2, 3});
  CHECK(cluster.produce_now(1, name, "a") == ErrorCode::none);
  cluster.world().pause(cluster.node(1));
  REQUIRE(cluster.controller().reassign(name, std::vector<BrokerId>{1, 2}).has_value());
  cluster.commit();
  REQUIRE(cluster.run_until([&] { return cluster.replicas(3).partitions().empty(); }));
  REQUIRE(cluster.controller().reassign(name, std::vector<BrokerId>{1, 2, 3}).has_value());
  cluster.commit();
  REQUIRE(cluster.run_until(
      [&] { return cluster.has(3, name) && cluster.partition(3, name)->leader() == 1; }));
  cluster.world().resume(cluster.node(1));
  REQUIRE(
      cluster.run_until([&] { return cluster.at(name).isr.size() == 3 && cluster.settled(name); }));
  CHECK(cluster.log_of(3, name) == Values{"a"});
}

TEST_CASE("topics: setting changes apply to running logs and leaders") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1, 2});
  cluster.set_config("orders", "min.insync.replicas", "2");
  cluster.set_config("orders", "segment.bytes", "1000");
  REQUIRE(cluster.run_until(
      [&] { return cluster.partition(2, name)->log().config().segment_bytes == 1000; }));
  cluster.world().crash(cluster.node(2));
  REQUIRE(cluster.run_until([&] { return cluster.at(name).isr.size() == 1; }));
  CHECK(cluster.produce_now(1, name, "a") == ErrorCode::not_enough_replicas);
  cluster.set_config("orders", "min.insync.replicas", "1");
  REQUIRE(cluster.run_until([&] { return cluster.produce_now(1, name, "b") == ErrorCode::none; }));
}

TEST_CASE(
    "topics: followers delete records too, and a returning follower adopts the leader's log "
    "start") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1, 2, 3});
  CHECK(cluster.produce_now(1, name, "a") == ErrorCode::none);
  cluster.world().crash(cluster.node(3));
  for (const char* value : {"b", "c", "d"})
    CHECK(cluster.produce_now(1, name, value) == ErrorCode::none);
  std::optional<std::int64_t> start;
  cluster.on(1, [&] {
    Partition& leader = *cluster.partition(1, name);
    const Deletion deletion = leader.delete_records_before(3).value();
    start = leader.wait_deleted(deletion, no_deadline).value();
  });
  REQUIRE(cluster.run_until(
      [&] { return start.has_value() && cluster.partition(2, name)->log_start_offset() == 3; }));
  cluster.start(3);
  REQUIRE(cluster.run_until([&] {
    return cluster.settled(name) && cluster.partition(3, name)->log_start_offset() == 3;
  }));
  CHECK(cluster.log_of(3, name) == Values{"d"});
  CHECK(cluster.produce_now(1, name, "e") == ErrorCode::none);
}

TEST_CASE("topics: record deletion waits for the followers, and survives a leader change") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1, 2});
  for (const char* value : {"a", "b", "c"})
    CHECK(cluster.produce_now(1, name, value) == ErrorCode::none);
  cluster.cut_link(1, 2);
  std::vector<ErrorCode> responses;
  const auto remove = [&](std::int64_t offset, Duration timeout) {
    cluster.on(1, [&, offset, timeout] {
      Partition& leader = *cluster.partition(1, name);
      const Deletion deletion = leader.delete_records_before(offset).value();
      const Outcome<std::int64_t> low =
          leader.wait_deleted(deletion, after(cluster.world().now(), timeout));
      responses.push_back(low ? ErrorCode::none : low.error().code);
      if (low) CHECK(*low == offset);
    });
  };
  remove(1, 1s);
  REQUIRE(cluster.run_until([&] { return responses.size() == 1; }));
  CHECK(responses.back() == ErrorCode::request_timed_out);
  CHECK(cluster.partition(1, name)->log_start_offset() == 1);
  CHECK(cluster.partition(2, name)->log_start_offset() == 0);
  cluster.cut_link(1, 2, false);
  const Time asked = cluster.world().now();
  remove(2, 20s);
  REQUIRE(cluster.run_until([&] { return responses.size() == 2; }));
  CHECK(responses.back() == ErrorCode::none);
  CHECK(cluster.world().now() - asked < 2s);
  cluster.world().crash(cluster.node(1));
  REQUIRE(cluster.run_until(
      [&] { return cluster.at(name).leader == 2 && cluster.partition(2, name)->leads(); }));
  CHECK(cluster.consume(2, name) == Values{"c"});
}

TEST_CASE("topics: a log still reports its last epoch after all its records are deleted") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1});
  CHECK(cluster.produce_now(1, name, "a") == ErrorCode::none);
  const controller::LogEnd end{cluster.partition(1, name)->leader_epoch(), 1};
  CHECK(cluster.replicas(1).log_state(name)->end == end);
  cluster.on(1, [&] { static_cast<void>(cluster.partition(1, name)->delete_records_before(1)); });
  REQUIRE(cluster.run_until([&] { return cluster.partition(1, name)->log_start_offset() == 1; }));
  CHECK(cluster.replicas(1).log_state(name)->end == end);
}

TEST_CASE("topics: many partitions are created concurrently, and cost little while idle") {
  ReplicaCluster cluster;
  const Time begun = cluster.world().now();
  many(cluster, "one", 1, {1, 2, 3});
  const Duration for_one = cluster.world().now() - begun;
  const Time begun_many = cluster.world().now();
  many(cluster, "many", 100, {1, 2, 3});
  CHECK(cluster.world().now() - begun_many < 20 * std::max<Duration>(for_one, 10ms));
  cluster.run_for(5s);
  cluster.fetches_from.clear();
  const std::uint64_t events = cluster.world().event_count();
  cluster.run_for(10s);
  CHECK(cluster.fetches_from.at(1) <= 2 * 2 * 10 + 2);  // two followers, two requests a second
  CHECK(cluster.world().event_count() - events < 5000);
}

TEST_CASE("topics: a replica that is catching up is throttled to the configured rate") {
  ReplicaCluster::Options options;
  options.brokers = 2;
  const bool slow = GENERATE(false, true);
  options.replicas.follower_bytes_per_second = slow ? 20'000 : CatchUpThrottle::no_limit;
  options.replicas.partition_bytes_max = 4'000;
  ReplicaCluster cluster(options);
  const TopicIdPartition name = cluster.topic("orders", {1, 2});
  cluster.world().crash(cluster.node(2));
  REQUIRE(cluster.run_until([&] { return cluster.at(name).isr.size() == 1; }));
  for (int i = 0; i < 20; ++i)
    CHECK(cluster.produce_now(1, name, std::string(10'000, 'x')) == ErrorCode::none);
  cluster.start(2);
  REQUIRE(cluster.run_until([&] { return cluster.image().active(2); }));
  const Time begun = cluster.world().now();
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
  CHECK((cluster.world().now() - begun > 8s) == slow);
}

TEST_CASE(
    "topics: throttling stops when a replica joins the ISR, even before the replica learns of it") {
  ReplicaCluster::Options options;
  options.brokers = 2;
  options.replicas.lag_time_max = 20s;
  options.replicas.follower_bytes_per_second = 200;
  ReplicaCluster cluster(options);
  cluster.cut_link(1, 2);
  const TopicIdPartition name = cluster.topic("orders", {1, 2});
  REQUIRE(cluster.run_until(
      [&] { return cluster.at(name).isr.size() == 1 && !cluster.partition(2, name)->in_sync(); }));
  cluster.deafen(2);
  cluster.cut_link(1, 2, false);
  REQUIRE(cluster.run_until([&] { return cluster.at(name).isr.size() == 2; }));
  // Broker 2 does not know yet that it is in the ISR. The first record alone would use up 90
  // seconds of its throttled rate.
  for (int i = 0; i < 2; ++i) {
    const auto waits = cluster.produce(1, name, std::string(18'000, 'x'));
    cluster.run_for(2s);
    CHECK(waits->ok());
  }
}

TEST_CASE("topics: a consumer is redirected to a same-rack replica that has the requested offset") {
  ReplicaCluster::Options options;
  options.racks = {{1, "a"}, {2, "b"}, {3, "b"}};
  ReplicaCluster cluster(options);
  const TopicIdPartition name = cluster.topic("orders", {1, 2});
  CHECK(cluster.produce_now(1, name, "x") == ErrorCode::none);
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
  const std::shared_ptr<Partition> leader = cluster.partition(1, name);
  CHECK(leader->preferred_read_replica("b", 0) == 2);
  CHECK_FALSE(leader->preferred_read_replica("a", 0).has_value());
  CHECK_FALSE(leader->preferred_read_replica("c", 0).has_value());
  CHECK_FALSE(leader->preferred_read_replica("b", 5).has_value());
  CHECK_FALSE(cluster.partition(2, name)->preferred_read_replica("a", 0).has_value());
}

TEST_CASE(
    "topics: a replica that is being opened takes no role after a new registration of its broker") {
  ReplicaCluster cluster;
  cluster.topic("first", {1});
  cluster.world().stall_disk(cluster.node(1), 1s);
  controller::NewTopic second;
  second.name = "second";
  second.assignment = {{1}};
  REQUIRE(cluster.controller().create_topic(second, false).has_value());
  cluster.commit();
  cluster.run_for(100ms);
  controller::Registration again;
  again.broker_id = 1;
  again.cluster_id = ReplicaCluster::default_controller().cluster_id;
  again.incarnation = Uuid::of(7, 7);
  again.endpoints = cluster.image().broker(1)->endpoints;
  again.directories = cluster.image().broker(1)->directories;
  again.features = cluster.image().broker(1)->features;
  REQUIRE(cluster.controller().register_broker(cluster.world().now(), again).has_value());
  cluster.commit();
  cluster.run_for(3s);
  REQUIRE(cluster.replicas(1).partitions().size() == 2);
  for (const std::shared_ptr<Partition>& partition : cluster.replicas(1).partitions())
    CHECK_FALSE(partition->leads());
}

TEST_CASE("topics: a broker at its own partition limit creates a log only when another is gone") {
  ReplicaCluster::Options options;
  options.replicas.partitions_max = 1;
  ReplicaCluster cluster(options);
  const TopicIdPartition first = cluster.topic("first", {1});
  const TopicIdPartition second = cluster.topic("second", {1});
  CHECK_FALSE(cluster.has(1, second));
  REQUIRE(cluster.controller().delete_topic(first.topic_id).has_value());
  CHECK(cluster.run_until([&] { return cluster.has(1, second); }));
}
