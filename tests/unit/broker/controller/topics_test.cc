// Tests topics, replica placement, reassignment and configuration.
#include <map>
#include <set>

#include "broker/controller/placement.h"
#include "cluster_fixture.h"

namespace faultline::controller::testing {
namespace {

TEST_CASE("controller: an invalid new topic gets a specific error") {
  Cluster cluster;
  cluster.join(1);
  cluster.join(2);
  cluster.topic("orders.eu", {1});
  const auto code_of = [&](auto&& spoil) {
    NewTopic topic;
    topic.name = "payments";
    spoil(topic);
    const Outcome<CreatedTopic> created = cluster.controller.create_topic(topic, true);
    return created ? ErrorCode::none : created.error().code;
  };
  CHECK(code_of([](NewTopic&) {}) == ErrorCode::none);
  CHECK(code_of([](NewTopic& t) { t.name = "a/b"; }) == ErrorCode::invalid_topic_exception);
  CHECK(code_of([](NewTopic& t) { t.name = "orders_eu"; }) == ErrorCode::invalid_topic_exception);
  CHECK(code_of([](NewTopic& t) { t.name = "orders.eu"; }) == ErrorCode::topic_already_exists);
  CHECK(code_of([](NewTopic& t) { t.partitions = 0; }) == ErrorCode::invalid_partitions);
  CHECK(code_of([](NewTopic& t) { t.replication = 3; }) == ErrorCode::invalid_replication_factor);
  CHECK(code_of([](NewTopic& t) { t.assignment = {{1, 1}}; }) ==
        ErrorCode::invalid_replica_assignment);
  CHECK(code_of([](NewTopic& t) { t.assignment = {{1, 9}}; }) ==
        ErrorCode::invalid_replica_assignment);
  CHECK(code_of([](NewTopic& t) { t.assignment = {{1, 2}, {1}}; }) ==
        ErrorCode::invalid_replica_assignment);
  CHECK(code_of([](NewTopic& t) { t.assignment = {{1}}, t.partitions = 1; }) ==
        ErrorCode::invalid_request);
  CHECK(code_of([](NewTopic& t) { t.config = {{"no.such.key", "1"}}; }) ==
        ErrorCode::invalid_config);
  CHECK(cluster.controller.take_records().empty());  // No record was produced.
}

TEST_CASE("controller: a topic can gain partitions, and deleting it frees its name") {
  Cluster cluster;
  cluster.join(1);
  const TopicIdPartition orders = cluster.topic("orders", {1});
  CHECK(cluster.controller.create_partitions("orders", 1, {}, false).error().code ==
        ErrorCode::invalid_partitions);
  CHECK(cluster.controller.create_partitions("none", 2, {}, false).error().code ==
        ErrorCode::unknown_topic_or_partition);
  REQUIRE(cluster.controller.create_partitions("orders", 4, {}, false).has_value());
  cluster.commit();
  CHECK(cluster.image().topic("orders")->partitions.size() == 4);
  REQUIRE(cluster.controller.delete_topic(orders.topic_id).has_value());
  CHECK(cluster.controller.delete_topic(orders.topic_id).error().code ==
        ErrorCode::unknown_topic_id);
  cluster.commit();
  const TopicIdPartition again = cluster.topic("orders", {1});
  CHECK(again.topic_id != orders.topic_id);
}

TEST_CASE(
    "controller: inactive brokers are left out of a new ISR, and cannot be a new partition's only "
    "replicas") {
  Cluster cluster;
  for (const BrokerId id : {1, 2}) cluster.join(id);
  cluster.fall_silent(1);
  CHECK(cluster.at(cluster.topic("orders", {1, 2})).isr == Ids{2});
  NewTopic topic;
  topic.name = "payments";
  topic.assignment = {{1}};
  CHECK(cluster.controller.create_topic(topic, false).error().code ==
        ErrorCode::invalid_replica_assignment);
}

TEST_CASE(
    "controller: if too few brokers are active, fenced brokers in unused racks get replicas") {
  Cluster cluster;
  for (const BrokerId id : {1, 2, 3, 4}) cluster.join(id, id == 4 ? "b" : "a");
  for (const BrokerId id : {3, 4}) cluster.fall_silent(id);
  const auto create = [&](const std::string& name, std::int32_t replication) {
    return cluster.controller.create_topic(
        {.name = name, .partitions = 4, .replication = replication, .assignment = {}, .config = {}},
        false);
  };
  for (const auto& partition : cluster.image().topic(create("two", 2).value().id)->partitions)
    CHECK(partition.isr == partition.replicas);
  for (const auto& partition : cluster.image().topic(create("three", 3).value().id)->partitions) {
    CHECK(partition.replicas.back() == 4);
    CHECK(partition.isr.size() == 2);
  }
  CHECK(create("five", 5).error().code == ErrorCode::invalid_replication_factor);
  for (const BrokerId id : {1, 2}) cluster.fall_silent(id);
  CHECK(create("one", 1).error().code == ErrorCode::invalid_replication_factor);
}

TEST_CASE("controller: one request cannot create more partitions than fit into a log entry") {
  constexpr std::int32_t most = 10'000;
  Cluster cluster;
  cluster.join(1);
  const auto create = [&](const std::string& name, std::int32_t partitions,
                          bool validate_only = false) {
    NewTopic topic;
    topic.name = name;
    topic.partitions = partitions;
    topic.replication = 1;
    const Outcome<CreatedTopic> created = cluster.controller.create_topic(topic, validate_only);
    return created ? ErrorCode::none : created.error().code;
  };
  CHECK(create("a", most - 10, true) == ErrorCode::none);
  // Validating this many partitions is as much work as creating them.
  CHECK(create("b", 100, true) == ErrorCode::policy_violation);
  cluster.commit();
  CHECK(create("a", most + 1) == ErrorCode::policy_violation);
  CHECK(create("a", most - 10) == ErrorCode::none);
  CHECK(create("b", 100) == ErrorCode::policy_violation);  // This is the same request.
  cluster.commit();
  CHECK(create("b", 100) == ErrorCode::none);
  cluster.commit();
  CHECK(cluster.controller.create_partitions("b", most + 101, {}, false).error().code ==
        ErrorCode::policy_violation);
  CHECK(cluster.controller.create_partitions("b", most + 100, {}, false).has_value());
}

TEST_CASE(
    "controller: new partitions get the topic's replication factor, even during a reassignment") {
  Cluster cluster;
  for (const BrokerId id : {1, 2, 3, 4}) cluster.join(id);
  const TopicIdPartition orders = cluster.topic("orders", {1, 2});
  REQUIRE(cluster.controller.reassign(orders, Ids{3, 4}).has_value());
  REQUIRE(cluster.at(orders).replicas.size() == 4);
  REQUIRE(cluster.controller.create_partitions("orders", 2, {}, false).has_value());
  cluster.commit();
  CHECK(cluster.at({orders.topic_id, 1}).replicas.size() == 2);
  const auto code_of = [&](Ids replicas) {
    const Outcome<> grown =
        cluster.controller.create_partitions("orders", 3, {std::move(replicas)}, true);
    return grown ? ErrorCode::none : grown.error().code;
  };
  CHECK(code_of({1}) == ErrorCode::invalid_replica_assignment);
  CHECK(code_of({1, 2, 3}) == ErrorCode::invalid_replica_assignment);
  CHECK(code_of({1, 3}) == ErrorCode::none);
}

TEST_CASE("controller: a cordoned broker gets no new replicas (KIP-1066)") {
  Cluster cluster;
  for (BrokerId id = 1; id <= 3; ++id) cluster.join(id);
  const auto create = [&](const char* name, std::int32_t replication) {
    NewTopic topic;
    topic.name = name;
    topic.partitions = 6;
    topic.replication = replication;
    return cluster.controller.create_topic(topic, false);
  };
  const std::vector<ConfigEdit> cordon{{std::string(cordoned_key), "*"}};
  const Uuid old_topic = create("old", 3).value().id;

  SECTION("by its setting") {
    CHECK_FALSE(
        cluster.controller.alter_config(ConfigScope::broker, "", cordon, false).has_value());
    REQUIRE(cluster.controller.alter_config(ConfigScope::broker, "3", cordon, false).has_value());
  }
  SECTION("by its heartbeat") {
    const Heartbeat beat{.broker_id = 3,
                         .broker_epoch = cluster.epochs[3],
                         .applied = cluster.image().applied(),
                         .is_cordoned = true};
    REQUIRE(cluster.controller.heartbeat(cluster.now, beat).has_value());
  }

  CHECK(create("wide", 3).error().code == ErrorCode::invalid_replication_factor);
  const Uuid id = create("new", 2).value().id;
  REQUIRE(cluster.controller.create_partitions("new", 12, {}, false).has_value());
  for (const auto& partition : cluster.image().topic(id)->partitions)
    CHECK(std::ranges::count(partition.replicas, 3) == 0);
  CHECK_FALSE(cluster.controller.create_partitions("new", 13, {{1, 3}}, false).has_value());
  CHECK_FALSE(cluster.controller.reassign({id, 0}, Ids{1, 3}).has_value());
  CHECK(cluster.controller.reassign({old_topic, 0}, Ids{3, 1}).has_value());
  cluster.commit();

  // A new broker with the same id is not cordoned.
  cluster.fall_silent(3);
  REQUIRE(cluster.controller.unregister_broker(3).has_value());
  cluster.join(3);
  CHECK(create("wide", 3).has_value());
}

TEST_CASE("controller: replicas are spread over brokers and racks") {
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    Cluster cluster;
    for (BrokerId id = 0; id < 6; ++id) cluster.join(id, "rack-" + std::to_string(id % 3));
    RandomStream random(seed);
    const auto placed = place_replicas(cluster.image(), 60, 3, random);
    REQUIRE(placed.has_value());
    std::map<BrokerId, int> leaders;
    std::map<BrokerId, int> replicas;
    for (const Ids& partition : *placed) {
      std::set<BrokerId> racks;
      for (const BrokerId id : partition) {
        racks.insert(id % 3);
        ++replicas[id];
      }
      CHECK(racks.size() == 3);
      ++leaders[partition.front()];
    }
    for (BrokerId id = 0; id < 6; ++id) {
      INFO("seed " << seed << ", broker " << id);
      CHECK(replicas[id] == 30);
      CHECK(leaders[id] >= 8);
      CHECK(leaders[id] <= 12);
    }
  }
}

TEST_CASE("controller: leaders are spread evenly, however many replicas a partition has") {
  for (const std::int32_t replication : {1, 2, 3, 6}) {
    Cluster cluster;
    for (BrokerId id = 0; id < 6; ++id) cluster.join(id);
    RandomStream random(11);
    const auto placed = place_replicas(cluster.image(), 60, replication, random);
    REQUIRE(placed.has_value());
    std::map<BrokerId, int> leaders;
    for (const Ids& partition : *placed) ++leaders[partition.front()];
    for (BrokerId id = 0; id < 6; ++id) {
      INFO("replication " << replication << ", broker " << id);
      CHECK(leaders[id] == 10);
    }
  }
}

TEST_CASE("controller: with fewer racks than replicas no broker holds a partition twice") {
  Cluster cluster;
  for (BrokerId id = 0; id < 4; ++id) cluster.join(id, id == 0 ? "small" : "large");
  RandomStream random(7);
  const auto placed = place_replicas(cluster.image(), 40, 4, random);
  REQUIRE(placed.has_value());
  for (const Ids& partition : *placed)
    CHECK(std::set<BrokerId>(partition.begin(), partition.end()).size() == 4);
}

TEST_CASE("controller: a partition moves when the new replicas are in sync, and not before") {
  Cluster cluster;
  for (const BrokerId id : {1, 2, 3, 4}) cluster.join(id);
  const TopicIdPartition orders = cluster.topic("orders", {1, 2});
  REQUIRE(cluster.controller.reassign(orders, Ids{3, 4}).has_value());
  cluster.commit();
  CHECK(cluster.at(orders).replicas == Ids{3, 4, 1, 2});
  CHECK(cluster.at(orders).adding == Ids{3, 4});
  CHECK(cluster.at(orders).removing == Ids{1, 2});
  CHECK(cluster.at(orders).leader == 1);
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1, 2, 3})).has_value());
  CHECK(cluster.at(orders).adding == Ids{3, 4});
  const std::int32_t epoch = cluster.at(orders).leader_epoch;
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1, 3, 4})).has_value());
  CHECK(cluster.at(orders).replicas == Ids{3, 4});
  CHECK(cluster.at(orders).isr == Ids{3, 4});
  CHECK(cluster.at(orders).leader == 3);
  CHECK(cluster.at(orders).leader_epoch > epoch);
  CHECK(cluster.at(orders).adding.empty());
}

TEST_CASE(
    "controller: a reassignment waits while removing the old replicas would make the ISR too "
    "small") {
  Cluster cluster;
  for (const BrokerId id : {1, 2, 3, 4}) cluster.join(id);
  const TopicIdPartition orders =
      cluster.topic("orders", {1, 2, 3}, {{"min.insync.replicas", "2"}});
  REQUIRE(cluster.controller.reassign(orders, Ids{2, 3, 4}).has_value());
  cluster.commit();
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1, 4})).has_value());
  CHECK(cluster.at(orders).adding == Ids{4});
  CHECK(cluster.at(orders).isr == Ids{1, 4});
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1, 4, 2})).has_value());
  CHECK(cluster.at(orders).adding.empty());
  CHECK(cluster.at(orders).isr == Ids{4, 2});
}

TEST_CASE("controller: a partition gets fewer replicas only when all that stay are in sync") {
  Cluster cluster;
  for (const BrokerId id : {1, 2, 3}) cluster.join(id);
  const TopicIdPartition orders =
      cluster.topic("orders", {1, 2, 3}, {{"min.insync.replicas", "1"}});
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1, 3})).has_value());
  REQUIRE(cluster.controller.reassign(orders, Ids{1, 2}).has_value());
  cluster.commit();
  CHECK(cluster.at(orders).removing == Ids{3});
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1, 3, 2})).has_value());
  CHECK(cluster.at(orders).replicas == Ids{1, 2});

  // Nothing is gained by keeping a replica that is not in sync.
  const TopicIdPartition bills = cluster.topic("bills", {1, 2, 3}, {{"min.insync.replicas", "1"}});
  REQUIRE(cluster.alter(cluster.isr_change(bills, {1})).has_value());
  REQUIRE(cluster.controller.reassign(bills, Ids{1, 2}).has_value());
  cluster.commit();
  CHECK(cluster.at(bills).replicas == Ids{1, 2});
}

TEST_CASE("controller: lowering min.insync.replicas completes a waiting reassignment") {
  Cluster cluster;
  for (const BrokerId id : {1, 2, 3, 4}) cluster.join(id);
  const TopicIdPartition orders =
      cluster.topic("orders", {1, 2, 3}, {{"min.insync.replicas", "3"}});
  cluster.fall_silent(2);
  REQUIRE(cluster.controller.reassign(orders, Ids{1, 2, 4}).has_value());
  cluster.commit();
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1, 3, 4})).has_value());
  REQUIRE(cluster.at(orders).removing == Ids{3});
  REQUIRE(cluster.controller
              .alter_config(ConfigScope::topic, "orders", {{"min.insync.replicas", "1"}}, false)
              .has_value());
  cluster.commit();
  CHECK(cluster.at(orders).removing.empty());
  CHECK(cluster.at(orders).replicas == Ids{1, 2, 4});
  CHECK(cluster.at(orders).isr == Ids{1, 4});
}

TEST_CASE("controller: removing a replica starts a new leader epoch with the same leader") {
  Cluster cluster;
  for (const BrokerId id : {1, 2}) cluster.join(id);
  const TopicIdPartition orders = cluster.topic("orders", {1, 2});
  REQUIRE(cluster.controller.reassign(orders, Ids{1}).has_value());
  cluster.commit();
  REQUIRE(cluster.at(orders).replicas == Ids{1});
  CHECK(cluster.at(orders).leader == 1);
  CHECK(cluster.at(orders).leader_epoch == 1);
}

TEST_CASE("controller: a reassignment can be cancelled or replaced") {
  Cluster cluster;
  for (const BrokerId id : {1, 2, 3, 4}) cluster.join(id);
  const TopicIdPartition orders = cluster.topic("orders", {1, 2});
  CHECK(cluster.controller.reassign(orders, std::nullopt).error().code ==
        ErrorCode::no_reassignment_in_progress);
  CHECK(cluster.controller.reassign(orders, Ids{9}).error().code ==
        ErrorCode::invalid_replica_assignment);
  REQUIRE(cluster.controller.reassign(orders, Ids{3, 2}).has_value());
  REQUIRE(cluster.controller.reassign(orders, Ids{4, 2}).has_value());
  cluster.commit();
  CHECK(cluster.at(orders).adding == Ids{4});
  CHECK(cluster.at(orders).removing == Ids{1});
  REQUIRE(cluster.controller.reassign(orders, std::nullopt).has_value());
  cluster.commit();
  CHECK(cluster.at(orders).replicas == Ids{2, 1});  // The last reassignment's order stays.
  CHECK(cluster.at(orders).adding.empty());
  CHECK(cluster.at(orders).removing.empty());
  REQUIRE(cluster.controller.reassign(orders, Ids{1, 2}).has_value());  // Only reorder.
  cluster.commit();
  CHECK(cluster.at(orders).replicas == Ids{1, 2});
  CHECK(cluster.at(orders).leader == 1);
}

TEST_CASE(
    "controller: a reassignment can be cancelled although an original replica is permanently "
    "gone") {
  Cluster cluster;
  for (const BrokerId id : {1, 2, 3, 4}) cluster.join(id);
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3});
  cluster.fall_silent(3);
  REQUIRE(cluster.controller.unregister_broker(3).has_value());
  REQUIRE(cluster.controller.reassign(orders, Ids{1, 2, 4}).has_value());
  cluster.commit();
  REQUIRE(cluster.controller.reassign(orders, std::nullopt).has_value());
  cluster.commit();
  CHECK(cluster.at(orders).adding.empty());
  CHECK(cluster.at(orders).replicas == Ids{1, 2, 3});
  CHECK(cluster.at(orders).isr == Ids{1, 2});
}

TEST_CASE("controller: a reassignment does not remove the only in-sync or eligible replicas") {
  Cluster cluster;
  for (const BrokerId id : {1, 2, 3}) cluster.join(id);
  const TopicIdPartition orders = cluster.topic("orders", {1});
  REQUIRE(cluster.controller.reassign(orders, Ids{2, 3}).has_value());
  cluster.commit();
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1, 2})).has_value());
  cluster.fall_silent(1);
  REQUIRE(cluster.at(orders).leader == 2);  // Broker 2 acknowledges writes on its own.
  REQUIRE(cluster.at(orders).isr == Ids{2});
  CHECK(cluster.controller.reassign(orders, std::nullopt).error().code ==
        ErrorCode::invalid_replica_assignment);
  cluster.fall_silent(2);
  REQUIRE(cluster.at(orders).isr.empty());
  REQUIRE(cluster.at(orders).elr == Ids{2});
  CHECK(cluster.controller.reassign(orders, std::nullopt).error().code ==
        ErrorCode::invalid_replica_assignment);
  CHECK(cluster.controller.reassign(orders, Ids{1, 3}).error().code ==
        ErrorCode::invalid_replica_assignment);
  cluster.commit();
  CHECK(cluster.at(orders).elr == Ids{2});
}

TEST_CASE(
    "controller: cancelling a reassignment does not remove the last possibly complete log, even if "
    "damaged") {
  Cluster cluster;
  for (const BrokerId id : {1, 4, 5}) cluster.join(id);
  const TopicIdPartition orders = cluster.topic("orders", {1});
  REQUIRE(cluster.controller.reassign(orders, Ids{4, 5}).has_value());
  cluster.commit();
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1, 4})).has_value());
  cluster.fall_silent(1);
  REQUIRE(cluster.at(orders).isr == Ids{4});
  cluster.fall_silent(4);
  cluster.come_back(4, [&](Registration& request) { request.damaged = {orders}; });
  REQUIRE(cluster.at(orders).elr.empty());
  REQUIRE(cluster.at(orders).last_known_elr == Ids{4});
  CHECK(cluster.controller.reassign(orders, std::nullopt).error().code ==
        ErrorCode::invalid_replica_assignment);
  CHECK(cluster.controller.reassign(orders, Ids{4}).has_value());
}

TEST_CASE(
    "controller: the file's min.insync.replicas only initialises a new cluster, and the setting "
    "cannot be unset") {
  ControllerConfig config = test_config();
  config.default_min_insync_replicas = 2;
  Cluster cluster(config);
  cluster.join(1);
  const TopicIdPartition orders = cluster.topic("orders", {1});
  config.default_min_insync_replicas = 1;
  // This controller was restarted with a different configuration file.
  Controller other(config, RandomStream(7));
  other.lead(cluster.now, cluster.replayed);
  CHECK(other.min_insync_replicas(orders.topic_id) == 2);
  CHECK(other.take_records().empty());
  CHECK(other.alter_config(ConfigScope::broker, "", {{"min.insync.replicas", std::nullopt}}, false)
            .error()
            .code == ErrorCode::invalid_config);
  CHECK(other.alter_config(ConfigScope::broker, "", {{"min.insync.replicas", "3"}}, false)
            .has_value());
  CHECK(other.min_insync_replicas(orders.topic_id) == 3);

  // Metadata from an older version lacks this setting.
  metadata::ClusterImage old;
  REQUIRE(old.apply(metadata::FeatureRecord{"metadata.version", 1}).has_value());
  other.lead(cluster.now, old);
  CHECK(other.image().config(ConfigScope::broker, "").at("min.insync.replicas") == "1");
}

TEST_CASE(
    "controller: a setting that decides which replicas are eligible is not set for a single "
    "broker") {
  Cluster cluster;
  cluster.join(1);
  const auto set = [&](const std::string& broker, const std::string& key,
                       const std::string& value) {
    const Outcome<> altered =
        cluster.controller.alter_config(ConfigScope::broker, broker, {{key, value}}, false);
    cluster.commit();
    return altered ? ErrorCode::none : altered.error().code;
  };
  CHECK(set("1", "min.insync.replicas", "1") == ErrorCode::invalid_config);
  CHECK(set("1", "unclean.leader.election.enable", "true") == ErrorCode::invalid_config);
  CHECK(set("", "min.insync.replicas", "1") == ErrorCode::none);
  CHECK(set("1", "log.retention.ms", "1000") == ErrorCode::none);
}

TEST_CASE("controller: settings are changed key by key, and invalid settings are refused") {
  Cluster cluster;
  cluster.join(1);
  cluster.topic("orders", {1}, {{"retention.ms", "5"}});
  const auto alter = [&](ConfigScope scope, const std::string& name, std::vector<ConfigEdit> edits,
                         bool validate = false) {
    const Outcome<> altered = cluster.controller.alter_config(scope, name, edits, validate);
    cluster.commit();
    return altered ? ErrorCode::none : altered.error().code;
  };
  CHECK(alter(ConfigScope::topic, "none", {}) == ErrorCode::unknown_topic_or_partition);
  CHECK(alter(ConfigScope::broker, "5", {}) == ErrorCode::broker_id_not_registered);
  CHECK(alter(ConfigScope::topic, "orders", {{"no.such.key", "1"}}) == ErrorCode::invalid_config);
  CHECK(alter(ConfigScope::topic, "orders", {{"segment.ms", "9"}}, true) == ErrorCode::none);
  CHECK_FALSE(cluster.image().config(ConfigScope::topic, "orders").contains("segment.ms"));
  CHECK(alter(ConfigScope::topic, "orders",
              {{"segment.ms", "9"}, {"retention.ms", std::nullopt}}) == ErrorCode::none);
  CHECK(cluster.image().config(ConfigScope::topic, "orders") ==
        metadata::ConfigValues{{"segment.ms", "9"}});
  CHECK(alter(ConfigScope::topic, "orders", {{"no.such.key", std::nullopt}}) == ErrorCode::none);
  CHECK(alter(ConfigScope::broker, "1", {{"no.such.key", std::nullopt}}) ==
        ErrorCode::invalid_config);
  CHECK(alter(ConfigScope::broker, "1", {{"x", "1"}}) == ErrorCode::none);
  CHECK(alter(ConfigScope::broker, "", {{"x", "1"}}) == ErrorCode::none);
}

}  // namespace
}  // namespace faultline::controller::testing
