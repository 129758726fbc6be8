#include "replica_cluster.h"

using namespace faultline;
using namespace faultline::testing;
using Values = std::vector<std::string>;

namespace {

constexpr std::int16_t acks_leader = 1;

/// Runs the cluster until the controller has fenced the broker.
void wait_until_fenced(ReplicaCluster& cluster, BrokerId id) {
  REQUIRE(cluster.run_until([&] { return !cluster.image().active(id); }));
}

bool leads(ReplicaCluster& cluster, BrokerId id, const TopicIdPartition& name) {
  return cluster.has(id, name) && cluster.partition(id, name)->leads();
}

/// Damages the checkpoint of orders-0, and the extents file from which it could be rebuilt.
/// Requires: the broker is down, and has synced both files.
void lose_checkpoint(ReplicaCluster& cluster, BrokerId id) {
  REQUIRE(cluster.world().rot(cluster.node(id), "orders-0/log-checkpoint"));
  for (int i = 0; i < 20; ++i) cluster.world().rot(cluster.node(id), extents_file);
}

}  // namespace

TEST_CASE(
    "failover: unreplicated records of the old leader are truncated, and acks=all records "
    "survive") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1, 2, 3}, {{"min.insync.replicas", "2"}});
  CHECK(cluster.produce_now(1, name, "a") == ErrorCode::none);
  cluster.cut_link(1, 2);
  cluster.cut_link(1, 3);
  cluster.cut_from_controller(1);
  // Broker 1 still believes that it leads, but it cannot complete an acks=all write.
  CHECK(cluster.produce_now(1, name, "zombie", acks_leader) == ErrorCode::none);
  const auto waits = cluster.produce(1, name, "never", -1, 60s);
  wait_until_fenced(cluster, 1);
  REQUIRE(cluster.run_until([&] { return leads(cluster, 2, name); }));
  CHECK(cluster.produce_now(2, name, "b") == ErrorCode::none);
  CHECK(waits->pending());
  CHECK(cluster.partition(1, name)->leads());
  CHECK(cluster.consume(1, name) == Values{"a"});

  cluster.cut_from_controller(1, false);
  cluster.cut_link(1, 2, false);
  cluster.cut_link(1, 3, false);
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
  CHECK(waits->code == ErrorCode::not_leader_or_follower);
  for (const BrokerId id : {1, 2, 3}) CHECK(cluster.log_of(id, name) == Values{"a", "b"});
}

TEST_CASE(
    "failover: replicas ignore a stale leader, which in turn refuses fetches from a newer epoch") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1, 2, 3});
  CHECK(cluster.produce_now(1, name, "a") == ErrorCode::none);
  cluster.cut_from_controller(1);
  wait_until_fenced(cluster, 1);
  REQUIRE(cluster.run_until([&] { return leads(cluster, 2, name); }));
  // Broker 3 now follows broker 2. Broker 1 still leads in the old epoch, and its links are intact.
  CHECK(cluster.produce_now(1, name, "zombie", acks_leader) == ErrorCode::none);
  CHECK(cluster.produce_now(2, name, "b") == ErrorCode::none);
  cluster.run_for(2s);
  CHECK(cluster.log_of(3, name) == Values{"a", "b"});
  ReplicaFetch fetch;
  fetch.follower = {3, cluster.image().broker(3)->broker_epoch, 1, 0};
  fetch.leader_epoch = cluster.at(name).leader_epoch;
  std::optional<ErrorCode> code;
  cluster.on(1, [&] { code = cluster.partition(1, name)->read_for_replica(fetch).error_code; });
  cluster.run_for(1s);
  CHECK(code == ErrorCode::unknown_leader_epoch);
}

TEST_CASE(
    "failover: a leader that missed an increase of min.insync.replicas commits nothing below it") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1, 2});
  CHECK(cluster.produce_now(1, name, "a") == ErrorCode::none);
  cluster.deafen(1);
  cluster.set_config("orders", "min.insync.replicas", "2");
  cluster.cut_link(1, 2);
  const auto waits = cluster.produce(1, name, "b");
  REQUIRE(cluster.run_until([&] { return cluster.at(name).isr == std::vector<BrokerId>{1}; }));
  // Broker 2 may become the next leader, but it lacks the record.
  REQUIRE(cluster.at(name).elr == std::vector<BrokerId>{2});
  cluster.run_for(1s);
  CHECK(waits->pending());
  CHECK(cluster.produce_now(1, name, "c") == ErrorCode::not_enough_replicas);

  cluster.deafen(1, false);
  cluster.cut_link(1, 2, false);
  REQUIRE(cluster.run_until([&] { return cluster.settled(name) && waits->ok(); }));
  CHECK(cluster.log_of(2, name) == Values{"a", "b"});
  cluster.deafen(1);
  cluster.set_config("orders", "min.insync.replicas", "1");
  cluster.deafen(1, false);
  cluster.commit();
  cluster.cut_link(1, 2);
  CHECK(cluster.produce_now(1, name, "d") == ErrorCode::none);
}

TEST_CASE("failover: a restarted leader leads in a new epoch, or not at all") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1, 2});
  CHECK(cluster.produce_now(1, name, "a") == ErrorCode::none);
  const std::int32_t before = cluster.at(name).leader_epoch;
  cluster.world().kill(cluster.node(1));
  cluster.start(1);
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
  CHECK(cluster.at(name).leader_epoch > before);
  CHECK(cluster.produce_now(cluster.at(name).leader, name, "b") == ErrorCode::none);
}

TEST_CASE("failover: a wiped follower loses its status, refetches everything and rejoins") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1, 2, 3});
  for (const char* value : {"a", "b", "c"})
    CHECK(cluster.produce_now(1, name, value) == ErrorCode::none);
  cluster.world().crash(cluster.node(3));
  cluster.run_for(100ms);
  cluster.wipe(3);
  cluster.start(3);
  REQUIRE(cluster.run_until([&] { return cluster.up(3) && cluster.settled(name); }));
  CHECK(cluster.log_of(3, name) == Values{"a", "b", "c"});
}

TEST_CASE("failover: a rejected log is kept until another replica leads the partition") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1, 2});
  CHECK(cluster.produce_now(1, name, "a") == ErrorCode::none);
  cluster.run_for(2s);
  cluster.stop_in_order(1);
  lose_checkpoint(cluster, 1);
  cluster.cut_from_controller(1);
  cluster.start(1);
  REQUIRE(cluster.run_until([&] { return cluster.up(1); }));
  CHECK(cluster.replicas(1).damaged() == std::vector<TopicIdPartition>{name});
  CHECK(cluster.replicas(1).offline() == std::vector<TopicIdPartition>{name});
  cluster.cut_from_controller(1, false);
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
  CHECK(cluster.replicas(1).offline().empty());
  CHECK(cluster.log_of(1, name) == Values{"a"});
}

TEST_CASE("failover: a rejected log is kept while the current leader does not respond") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {2, 1});
  CHECK(cluster.produce_now(2, name, "a") == ErrorCode::none);
  cluster.stop_in_order(1);
  cluster.start(1);
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
  for (const BrokerId id : {1, 2}) cluster.world().crash(cluster.node(id));
  lose_checkpoint(cluster, 1);
  cluster.start(1);
  REQUIRE(cluster.run_until([&] { return cluster.image().active(1); }));
  REQUIRE(cluster.at(name).leader == 2);  // Its session has not expired yet.
  cluster.run_for(2s);
  CHECK(cluster.replicas(1).offline() == std::vector<TopicIdPartition>{name});
  cluster.start(2);
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
  CHECK(cluster.replicas(1).offline().empty());
  CHECK(cluster.log_of(1, name) == Values{"a"});
}

TEST_CASE(
    "failover: a log that failed to open because of a disk error is kept, even if another replica "
    "leads") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1, 2});
  CHECK(cluster.produce_now(1, name, "a") == ErrorCode::none);
  cluster.world().crash(cluster.node(1));
  wait_until_fenced(cluster, 1);
  cluster.world().fail_next_sync(cluster.node(1), "orders-0/00000000000000000000.log");
  cluster.start(1);
  REQUIRE(cluster.run_until([&] { return cluster.image().active(1); }));
  cluster.run_for(5s);
  CHECK(cluster.at(name).leader == 2);
  CHECK(cluster.replicas(1).offline() == std::vector<TopicIdPartition>{name});
  cluster.power_loss(1, 100ms);
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
  CHECK(cluster.log_of(1, name) == Values{"a"});
}

TEST_CASE("failover: the only replica of a partition stays offline if its log is refused") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1});
  CHECK(cluster.produce_now(1, name, "a") == ErrorCode::none);
  cluster.run_for(2s);
  cluster.stop_in_order(1);
  lose_checkpoint(cluster, 1);
  cluster.start(1);
  REQUIRE(cluster.run_until([&] { return cluster.image().active(1); }));
  cluster.run_for(5s);
  CHECK(cluster.replicas(1).partition("orders", 0).error().code == ErrorCode::kafka_storage_error);
  CHECK(cluster.replicas(1).log_state(name)->end == controller::no_log);
}

TEST_CASE("failover: a disk failure takes its broker out without losing acknowledged records") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1, 2, 3}, {{"min.insync.replicas", "2"}});
  CHECK(cluster.produce_now(1, name, "a") == ErrorCode::none);
  cluster.world().fail_next_sync(cluster.node(1), "orders-0/00000000000000000000.log");
  CHECK(cluster.produce_now(1, name, "b") != ErrorCode::none);
  REQUIRE(cluster.run_until([&] { return cluster.replicas(1).disk_failure().has_value(); }));
  CHECK(cluster.replicas(1).disk_failure()->injected);
  CHECK_FALSE(cluster.replicas(1).log_state(name).has_value());  // The disk's content is unknown.
  wait_until_fenced(cluster, 1);
  const BrokerId leader = cluster.at(name).leader;
  REQUIRE(cluster.run_until([&] { return leads(cluster, leader, name); }));
  CHECK(cluster.produce_now(leader, name, "c") == ErrorCode::none);
  const Values values = cluster.consume(leader, name);
  CHECK(values.front() == "a");
  CHECK(values.back() == "c");
  // After a restart, the broker reports the failed sync.
  cluster.world().kill(cluster.node(1));
  cluster.cut_from_controller(1);
  cluster.start(1);
  REQUIRE(cluster.run_until([&] { return cluster.up(1); }));
  CHECK(cluster.replicas(1).damaged() == std::vector<TopicIdPartition>{name});
  cluster.cut_from_controller(1, false);
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
  CHECK(cluster.log_of(1, name) == values);
}

TEST_CASE(
    "failover: a replica that lost power in page cache mode is not trusted, even if the topic now "
    "syncs") {
  ReplicaCluster cluster;
  const TopicIdPartition name =
      cluster.topic("orders", {1, 2}, {{"min.insync.replicas", "2"}, {"flush.messages", "1000"}});
  CHECK(cluster.produce_now(1, name, "a") == ErrorCode::none);
  cluster.world().crash(cluster.node(2));
  wait_until_fenced(cluster, 2);
  REQUIRE(cluster.at(name).elr == std::vector<BrokerId>{2});
  cluster.set_config("orders", "flush.messages", "1");
  cluster.run_for(1s);
  cluster.world().crash(cluster.node(1));
  wait_until_fenced(cluster, 1);
  cluster.start(2);
  REQUIRE(cluster.run_until([&] { return cluster.image().active(2); }));
  CHECK(cluster.at(name).leader == replication::no_broker);
  CHECK(cluster.at(name).elr == std::vector<BrokerId>{1});  // Broker 1 has synced the record.
  cluster.start(1);
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
  CHECK(cluster.log_of(2, name) == Values{"a"});
}

TEST_CASE(
    "failover: when a leader's log fails, only the requests waiting for that log fail, and they "
    "fail at once") {
  ReplicaCluster cluster;
  const TopicIdPartition failing = cluster.topic("orders", {1, 2, 3});
  const TopicIdPartition other = cluster.topic("events", {1, 2, 3});
  // Neither the followers nor the controller can help.
  for (const BrokerId follower : {2, 3}) cluster.cut_link(1, follower);
  cluster.cut_from_controller(1);
  const auto durable = cluster.produce(1, failing, "a");
  const auto elsewhere = cluster.produce(1, other, "b");
  cluster.run_for(100ms);
  REQUIRE(durable->pending());
  cluster.world().fail_next_sync(cluster.node(1), "orders-0/00000000000000000000.log");
  const auto not_synced = cluster.produce(1, failing, "c");
  cluster.run_for(100ms);
  CHECK(not_synced->code == ErrorCode::kafka_storage_error);
  CHECK(durable->code == ErrorCode::kafka_storage_error);
  CHECK(elsewhere->pending());
  CHECK(leads(cluster, 1, other));
}

TEST_CASE(
    "failover: followers retry with growing backoff while a new leader is unaware of its "
    "election") {
  ReplicaCluster cluster;
  const TopicIdPartition name = cluster.topic("orders", {1, 2, 3}, {{"min.insync.replicas", "2"}});
  cluster.power_loss(1, 100ms);
  wait_until_fenced(cluster, 1);
  REQUIRE(cluster.run_until(
      [&] { return cluster.at(name).isr.size() == 3 && leads(cluster, 2, name); }));
  cluster.run_for(ReplicasConfig().fetch_timeout);  // Ends the fetches from before the power loss.
  cluster.cut_from_controller(1);
  REQUIRE(cluster.controller().elect_leader(name, controller::Election::preferred).has_value());
  cluster.commit();
  cluster.fetches_from.clear();
  const auto follow_the_first = [&](BrokerId id) {
    return cluster.partition(id, name)->leader() == 1;
  };
  REQUIRE(cluster.run_until([&] { return follow_the_first(2) && follow_the_first(3); }));
  // Each of the two followers backs off for 5, 10, 20 ms and so on, up to 200 ms.
  cluster.run_for(100ms);
  CHECK(cluster.fetches_from[1] >= 4);
  cluster.run_for(900ms);
  CHECK(cluster.fetches_from[1] <= 2 * 11);
}

TEST_CASE("failover: all acknowledged records survive a power cut of all brokers") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    ReplicaCluster::Options options;
    options.seed = seed;
    ReplicaCluster cluster(options);
    const TopicIdPartition name =
        cluster.topic("orders", {1, 2, 3}, {{"min.insync.replicas", "2"}});
    Values acknowledged;
    for (int round = 0; round < 3; ++round) {
      const BrokerId leader = cluster.at(name).leader;
      REQUIRE(cluster.run_until([&] { return leads(cluster, leader, name); }));
      for (int i = 0; i < 5; ++i) {
        const std::string value = std::to_string(round) + "." + std::to_string(i);
        if (cluster.produce_now(leader, name, value) == ErrorCode::none)
          acknowledged.push_back(value);
      }
      for (int i = 0; i < 5; ++i) cluster.produce(leader, name, "unanswered");
      cluster.run_for(3ms);
      for (const BrokerId id : {1, 2, 3}) cluster.power_loss(id, 200ms * id);
      INFO("seed " << seed << ", round " << round);
      REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
    }
    Values found = cluster.consume(cluster.at(name).leader, name);
    std::erase(found, "unanswered");
    CHECK(found == acknowledged);
  }
}
