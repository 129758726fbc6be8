// Tests the controller's decisions on ACLs, the limits on ACLs, and the metadata.version that they
// need.
#include "cluster_fixture.h"

namespace faultline::controller::testing {
namespace {

acl::Binding reader_of(const std::string& topic) {
  return {acl::ResourceType::topic,
          topic,
          acl::PatternType::literal,
          "User:a",
          "*",
          acl::Operation::read,
          acl::Permission::allow};
}

TEST_CASE(
    "controller: adding and removing an ACL in one batch leaves all images equal (KAFKA-13889)") {
  Cluster cluster;
  REQUIRE(cluster.controller.create_acl(reader_of("kept")).has_value());
  for (int round = 0; round < 2; ++round) {
    REQUIRE(cluster.controller.create_acl(reader_of("t")).has_value());
    REQUIRE(cluster.controller.create_acl(reader_of("t")).has_value());
    const auto deleted = cluster.controller.delete_acls(
        {{.name = "t"}, {.name = "t"}, {.operation = acl::Operation{0}}});
    CHECK(deleted.at(0)->size() == 1);
    CHECK(deleted.at(1)->size() == 1);
    CHECK(deleted.at(2).error().code == ErrorCode::invalid_request);
  }
  cluster.commit();
  const auto snapshot = metadata::decode(metadata::encode(cluster.image().snapshot()));
  CHECK(metadata::ClusterImage::from_snapshot(*snapshot)->acls().matching({}) ==
        std::vector{reader_of("kept")});
}

TEST_CASE("controller: ACLs are limited by count, by weight and per request") {
  ControllerConfig config = test_config();
  std::size_t expected = 10'000;
  SECTION("number") { expected = config.limits.acls = 7; }
  SECTION("weight") {
    config.limits.weight = 1000;
    expected = 18;  // Each ACL weighs 48 or 50, and the min.insync.replicas setting weighs 83.
  }
  SECTION("request") {}
  Cluster cluster(config);
  Outcome<> created;
  for (int i = 0; created; ++i)
    created = cluster.controller.create_acl(reader_of(std::to_string(i)));
  CHECK(created.error().code == ErrorCode::policy_violation);
  CHECK(cluster.image().acls().size() == expected);
  static_cast<void>(cluster.controller.take_records());
  REQUIRE(cluster.controller.delete_acls({{.name = "0"}}).at(0).has_value());
  CHECK(cluster.controller.create_acl(reader_of("0")).has_value());
}

TEST_CASE(
    "controller: upgrading the last broker enables ACLs, but does not raise a lowered feature") {
  Cluster cluster;
  static_cast<void>(cluster.controller.take_records());
  REQUIRE(cluster.replayed.apply(metadata::FeatureRecord{"metadata.version", 1}).has_value());
  cluster.controller.lead(cluster.now, cluster.replayed);
  Registration older = cluster.registration(1);
  older.features = metadata::supported_features(2);
  REQUIRE(cluster.submit(older).has_value());
  REQUIRE(cluster.beat(1).has_value());
  cluster.fall_silent(1);
  CHECK(level_of(cluster.image(), metadata::metadata_version) == 2);
  CHECK(cluster.controller.create_acl(reader_of("t")).error().code ==
        ErrorCode::unsupported_version);
  REQUIRE(cluster.controller.update_features({{"transaction.version", 1, LevelChange::down}}, false)
              .has_value());

  cluster.come_back(1);
  cluster.pass(cluster.config.session_timeout);
  CHECK(cluster.controller.create_acl(reader_of("t")).has_value());
  CHECK(level_of(cluster.image(), metadata::transaction_version) == 1);
}

}  // namespace
}  // namespace faultline::controller::testing
