// Tests feature levels, and which brokers may join a cluster with those levels.
#include "cluster_fixture.h"

namespace faultline::controller::testing {
namespace {

using Updates = std::vector<FeatureUpdate>;

ControllerConfig two_features() {
  ControllerConfig config = test_config();
  config.features = {{"layout", 1, 3}, {"striping", 0, 2}};
  return config;
}

void join(Cluster& cluster, BrokerId id, std::vector<metadata::FeatureRange> features) {
  Registration request = cluster.registration(id);
  request.features = std::move(features);
  REQUIRE(cluster.submit(request).has_value());
}

TEST_CASE(
    "controller: a new cluster has every feature at its highest level, and a later controller "
    "leaves them alone") {
  Cluster cluster(two_features());
  cluster.commit();
  CHECK(cluster.image().features() == metadata::FeatureLevels{{"layout", 3}, {"striping", 2}});
  REQUIRE(cluster.controller.update_features(Updates{{"striping", 0, LevelChange::down}}, false)
              .has_value());
  cluster.commit();
  cluster.controller.lead(cluster.now, cluster.replayed);
  CHECK(cluster.image().features() == metadata::FeatureLevels{{"layout", 3}});
  CHECK(cluster.controller.take_records().empty());
}

TEST_CASE(
    "controller: feature levels are raised and lowered on request, and are kept in snapshots") {
  Cluster cluster(two_features());
  const auto update = [&](Updates updates, bool validate_only = false) {
    const Outcome<> result = cluster.controller.update_features(updates, validate_only);
    cluster.commit();
    return result ? ErrorCode::none : result.error().code;
  };
  CHECK(update({{"layout", 2, LevelChange::up}}) == ErrorCode::invalid_update_version);
  CHECK(update({{"layout", 2, LevelChange::down}}, true) == ErrorCode::none);
  CHECK(cluster.image().features().at("layout") == 3);
  CHECK(update({{"layout", 2, LevelChange::down}}) == ErrorCode::none);
  CHECK(cluster.image().features().at("layout") == 2);
  CHECK(update({{"layout", 3, LevelChange::down}}) == ErrorCode::invalid_update_version);
  CHECK(update({{"layout", 4, LevelChange::up}}) == ErrorCode::invalid_update_version);
  CHECK(update({{"layout", 0, LevelChange::down}}) == ErrorCode::invalid_update_version);
  CHECK(update({{"no.such", 1, LevelChange::up}}) == ErrorCode::invalid_update_version);
  CHECK(update({{"striping", 1, LevelChange::down}, {"striping", 2, LevelChange::up}}) ==
        ErrorCode::invalid_request);
  CHECK(update({{"layout", 3, LevelChange::up}, {"no.such", 1, LevelChange::up}}) ==
        ErrorCode::invalid_update_version);
  CHECK(cluster.image().features().at("layout") == 2);  // Updates are atomic.
  CHECK(metadata::ClusterImage::from_snapshot(cluster.image().snapshot())->features() ==
        cluster.image().features());
}

TEST_CASE("controller: a feature level must be supported by every registered or joining broker") {
  Cluster cluster(two_features());
  REQUIRE(
      cluster.controller
          .update_features(
              Updates{{"layout", 1, LevelChange::down}, {"striping", 0, LevelChange::down}}, false)
          .has_value());
  cluster.commit();
  join(cluster, 1, {{"layout", 1, 2}});
  const auto raise = [&](const std::string& name, std::int16_t level) {
    const Outcome<> result =
        cluster.controller.update_features(Updates{{name, level, LevelChange::up}}, false);
    cluster.commit();
    return result ? ErrorCode::none : result.error().code;
  };
  CHECK(raise("layout", 3) == ErrorCode::invalid_update_version);
  CHECK(raise("striping", 1) == ErrorCode::invalid_update_version);
  CHECK(raise("layout", 2) == ErrorCode::none);
  Registration old = cluster.registration(2);
  old.features = {{"layout", 1, 1}};
  CHECK(cluster.submit(old).error().code == ErrorCode::unsupported_version);
  old.features = {};
  CHECK(cluster.submit(old).error().code == ErrorCode::unsupported_version);
  CHECK(cluster.image().broker(2) == nullptr);
}

TEST_CASE("controller: upgrading the last broker permanently enables coordinators and compaction") {
  Cluster cluster;
  static_cast<void>(cluster.controller.take_records());
  REQUIRE(cluster.replayed.apply(metadata::FeatureRecord{"metadata.version", 1}).has_value());
  cluster.controller.lead(cluster.now, cluster.replayed);
  join(cluster, 1, metadata::supported_features(1));
  REQUIRE(cluster.beat(1).has_value());
  cluster.join(2);
  const TopicIdPartition offsets = cluster.topic("__consumer_offsets", {2});
  cluster.topic("orders", {2});
  const auto set_policy = [&](const std::string& topic, const std::string& policy) {
    return cluster.controller
        .alter_config(ConfigScope::topic, topic, {{"cleanup.policy", policy}}, true)
        .has_value();
  };
  cluster.fall_silent(1);  // Broker 1 may return without an upgrade.
  CHECK(cluster.image().features() == metadata::FeatureLevels{{"metadata.version", 1}});
  CHECK_FALSE(set_policy("orders", "compact"));

  cluster.come_back(1);
  cluster.pass(cluster.config.session_timeout / 4);
  CHECK(cluster.image().features() == metadata::FeatureLevels{{"group.version", 1},
                                                              {"metadata.version", 4},
                                                              {"share.version", 2},
                                                              {"transaction.version", 2}});
  CHECK(set_policy("orders", "compact"));
  CHECK_FALSE(
      cluster.controller.update_features(Updates{{"metadata.version", 1, LevelChange::down}}, false)
          .has_value());
  CHECK(cluster.image().config(ConfigScope::topic, "__consumer_offsets").at("cleanup.policy") ==
        "compact");
  CHECK_FALSE(set_policy("__consumer_offsets", "delete"));
  CHECK_FALSE(cluster.controller.create_partitions("__consumer_offsets", 2, {}, false).has_value());
  CHECK_FALSE(cluster.controller.delete_topic(offsets.topic_id).has_value());
}

TEST_CASE("controller: share groups begin with the last upgraded broker, and other features stay") {
  Cluster cluster;
  static_cast<void>(cluster.controller.take_records());
  REQUIRE(cluster.replayed.apply(metadata::FeatureRecord{"metadata.version", 2}).has_value());
  cluster.controller.lead(cluster.now, cluster.replayed);
  join(cluster, 1, metadata::supported_features(3));
  REQUIRE(cluster.beat(1).has_value());
  cluster.join(2);
  cluster.fall_silent(1);
  CHECK(cluster.image().features() == metadata::FeatureLevels{{"metadata.version", 3}});

  cluster.come_back(1);
  cluster.pass(cluster.config.session_timeout / 4);
  CHECK(cluster.image().features() ==
        metadata::FeatureLevels{{"metadata.version", 4}, {"share.version", 2}});
}

}  // namespace
}  // namespace faultline::controller::testing
