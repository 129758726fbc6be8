// Tests the limits on what clients may add to the cluster's metadata.
#include <string>

#include "cluster_fixture.h"

namespace faultline::controller::testing {
namespace {

ErrorCode create_in_limits(Cluster& cluster, const std::string& name, std::int32_t partitions,
                           std::int32_t replication) {
  NewTopic topic;
  topic.name = name;
  topic.partitions = partitions;
  topic.replication = replication;
  const Outcome<CreatedTopic> created = cluster.controller.create_topic(topic, false);
  cluster.commit();
  return created ? ErrorCode::none : created.error().code;
}

TEST_CASE(
    "limits: partitions are counted for the cluster and for each broker, by the next controller "
    "too") {
  ControllerConfig config = test_config();
  config.limits.partitions = 6;
  config.limits.partitions_per_broker = 4;
  Cluster cluster(config);
  for (const BrokerId id : {1, 2}) cluster.join(id);
  CHECK(create_in_limits(cluster, "a", 7, 1) == ErrorCode::policy_violation);
  CHECK(create_in_limits(cluster, "a", 5, 2) == ErrorCode::policy_violation);
  REQUIRE(create_in_limits(cluster, "a", 2, 2) == ErrorCode::none);
  cluster.controller.lead(cluster.now, cluster.replayed);
  REQUIRE(create_in_limits(cluster, "b", 4, 1) == ErrorCode::none);
  CHECK(cluster.controller.create_partitions("b", 5, {}, false).error().code ==
        ErrorCode::policy_violation);
  const auto widen = [&] {
    return cluster.controller.reassign({cluster.image().topic("b")->id, 0},
                                       std::vector<BrokerId>{1, 2});
  };
  CHECK(widen().error().code == ErrorCode::policy_violation);
  REQUIRE(cluster.controller.delete_topic(cluster.image().topic("a")->id).has_value());
  CHECK(widen().has_value());
}

TEST_CASE(
    "limits: metadata of the maximum size fits into one entry, and so does fencing all brokers") {
  constexpr std::size_t entry_bytes = 50'000;
  ControllerConfig config = test_config();
  config.limits.weight = entry_bytes;
  Cluster cluster(config);
  for (const BrokerId id : {1, 2, 3}) cluster.join(id);
  int topics = 0;
  while (topics < 100 &&
         create_in_limits(cluster, std::to_string(topics), 10, 3) == ErrorCode::none)
    ++topics;
  CHECK(topics > 10);
  const Outcome<> set = cluster.controller.alter_config(ConfigScope::topic, "0",
                                                        {{"key", std::string(3000, '0')}}, false);
  CHECK(set.error().code == ErrorCode::policy_violation);
  CHECK(metadata::encode(cluster.image().snapshot()).size() < entry_bytes);
  for (int i = 0; i < 200; ++i) cluster.controller.tick(cluster.now += 100ms);
  REQUIRE(cluster.image().broker(3)->fenced);
  CHECK(metadata::encode(cluster.controller.take_records()).size() < entry_bytes);
}

TEST_CASE("limits: the length of a setting and the number of settings in a request are limited") {
  ControllerConfig config = test_config();
  config.limits.config_value_bytes = 60'000;
  Cluster cluster(config);
  const auto set = [&](std::size_t bytes) {
    return cluster.controller.alter_config(ConfigScope::broker, "",
                                           {{"key", std::string(bytes, '0')}}, false);
  };
  CHECK(set(60'001).error().code == ErrorCode::invalid_config);
  std::size_t written = 0;
  while (written < 100 && set(60'000 - written)) ++written;
  CHECK(written < 100);
  cluster.commit();
  CHECK(set(60'000).has_value());
}

}  // namespace
}  // namespace faultline::controller::testing
