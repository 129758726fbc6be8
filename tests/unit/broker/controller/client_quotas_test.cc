// Tests client quotas in the metadata: their records, snapshots, size accounting and feature level.
#include "cluster_fixture.h"

namespace faultline::controller::testing {
namespace {

metadata::ClientQuotaRecord quota_of_user(std::string user, double value) {
  return {metadata::QuotaKind::consumer_byte_rate,
          {{metadata::QuotaScope::named, std::move(user)}},
          value};
}

TEST_CASE(
    "controller: quotas are set, kept in snapshots and removed, and a no-op writes no record") {
  Cluster cluster;
  cluster.commit();
  const auto records_of = [&](double value, bool validate_only = false) {
    const std::int64_t before = cluster.image().applied();
    REQUIRE(cluster.controller.alter_client_quotas({quota_of_user("u", value)}, validate_only)
                .has_value());
    cluster.commit();
    return cluster.image().applied() - before;
  };
  CHECK(records_of(0) == 0);
  CHECK(records_of(1000, true) == 0);
  CHECK(records_of(1000) == 1);
  CHECK(records_of(1000) == 0);
  const auto restored = metadata::ClusterImage::from_snapshot(
      metadata::decode(metadata::encode(cluster.image().snapshot())).value());
  CHECK(restored.value().quotas(metadata::QuotaKind::consumer_byte_rate) ==
        metadata::QuotaTable{{quota_of_user("u", 0).entity, 1000}});
  CHECK(records_of(0) == 1);
  CHECK(cluster.image().quotas() == metadata::QuotaTables{});
}

TEST_CASE(
    "controller: quotas count against the size of the metadata, also under the next controller") {
  ControllerConfig config = test_config();
  config.limits.weight = 50'000;
  Cluster cluster(config);
  cluster.commit();
  const auto alter = [&](char letter, double value) {
    const Outcome<> altered = cluster.controller.alter_client_quotas(
        {quota_of_user(std::string(10'000, letter), value)}, false);
    cluster.commit();
    return altered ? ErrorCode::none : altered.error().code;
  };
  CHECK(alter('a', 1) == ErrorCode::none);
  CHECK(alter('b', 1) == ErrorCode::policy_violation);
  cluster.controller.lead(cluster.now, cluster.replayed);
  CHECK(alter('b', 1) == ErrorCode::policy_violation);
  CHECK(alter('a', 2) == ErrorCode::none);
  CHECK(alter('a', 0) == ErrorCode::none);
  CHECK(alter('b', 1) == ErrorCode::none);
}

TEST_CASE(
    "controller: upgrading the last broker enables quotas and leaves other features unchanged") {
  Cluster cluster;
  static_cast<void>(cluster.controller.take_records());
  REQUIRE(cluster.replayed.apply(metadata::FeatureRecord{"metadata.version", 2}).has_value());
  cluster.controller.lead(cluster.now, cluster.replayed);
  Registration old = cluster.registration(1);
  old.features = metadata::supported_features(2);
  REQUIRE(cluster.submit(old).has_value());
  REQUIRE(cluster.beat(1).has_value());
  cluster.pass(cluster.config.session_timeout / 4);
  CHECK(cluster.controller.alter_client_quotas({quota_of_user("u", 1)}, false).error().code ==
        ErrorCode::unsupported_version);

  cluster.fall_silent(1);
  cluster.come_back(1);
  cluster.pass(cluster.config.session_timeout / 4);
  CHECK(cluster.image().features() ==
        metadata::FeatureLevels{{"metadata.version", 4}, {"share.version", 2}});
  CHECK(cluster.controller.alter_client_quotas({quota_of_user("u", 1)}, false).has_value());
}

}  // namespace
}  // namespace faultline::controller::testing
