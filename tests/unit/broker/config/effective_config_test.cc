// Tests which source takes precedence when several sources define a setting.
#include "broker/config/effective_config.h"

#include "broker/config/group_config.h"
#include "catch2.h"

namespace faultline {
namespace {

using metadata::ConfigRecord;
using metadata::ConfigScope;

void set(metadata::ClusterImage& image, ConfigScope scope, const std::string& name,
         const std::string& key, std::optional<std::string> value) {
  REQUIRE(image.apply(ConfigRecord{scope, name, key, std::move(value)}).has_value());
}

}  // namespace

TEST_CASE("config: a group's stored value is moved into the bounds, and spoils no other value") {
  const BrokerConfig broker;
  CHECK_FALSE(group_config_of(broker, {{"share.record.lock.duration.ms", "14999"}}).has_value());
  CHECK(group_config_of(broker, {{"share.record.lock.duration.ms", "15000"}}).has_value());

  metadata::ClusterImage image;
  set(image, ConfigScope::group, "g", "share.auto.offset.reset", "never");
  set(image, ConfigScope::group, "g", "share.delivery.count.limit", "99");
  set(image, ConfigScope::group, "g", "share.isolation.level", "read_committed");
  const GroupConfig config = effective_group_config(broker, image, "g");
  CHECK(config.share_auto_offset_reset == "latest");
  CHECK(config.share_delivery_count_limit == 10);
  CHECK(config.share_isolation_level == "read_committed");
}

TEST_CASE("config: a reset by duration has days, hours, minutes and seconds, in this order") {
  CHECK(reset_duration_ms("by_duration:P1dT2H3M4.5S") == 93'784'500);
  CHECK(reset_duration_ms("by_duration:PT0S") == 0);
  for (const std::string text :
       {"", "P", "PT", "PD", "P1M", "-PT1H", "PT1S1H", "PT1.5H", "PT1", "P99999999999999999999D"})
    CHECK_FALSE(reset_duration_ms("by_duration:" + text).has_value());
}

TEST_CASE("config: precedence rises from startup settings to cluster, broker and topic settings") {
  BrokerConfig config;
  config.node_id = 7;
  config.topic_defaults.retention_ms = 1;
  metadata::ClusterImage image;
  REQUIRE(image.apply(metadata::TopicRecord{Uuid::of(1, 1), "t"}).has_value());
  const auto retention = [&] { return effective_topic_config(config, image, "t").retention_ms; };
  REQUIRE(retention() == 1);
  set(image, ConfigScope::broker, "", "log.retention.ms", "2");
  REQUIRE(retention() == 2);
  set(image, ConfigScope::broker, "8", "log.retention.ms", "8");
  REQUIRE(retention() == 2);
  set(image, ConfigScope::broker, "7", "log.retention.ms", "3");
  REQUIRE(retention() == 3);
  set(image, ConfigScope::topic, "t", "retention.ms", "4");
  REQUIRE(retention() == 4);
  REQUIRE(effective_topic_config(config, image, "another").retention_ms == 3);
  set(image, ConfigScope::topic, "t", "retention.ms", std::nullopt);
  set(image, ConfigScope::broker, "7", "log.retention.ms", std::nullopt);
  set(image, ConfigScope::broker, "", "log.retention.ms", std::nullopt);
  REQUIRE(retention() == 1);
}

TEST_CASE("config: the finer of two units wins, and unknown keys are ignored") {
  BrokerConfig config;
  metadata::ClusterImage image;
  set(image, ConfigScope::broker, "", "log.retention.ms", "5");
  set(image, ConfigScope::broker, "", "log.retention.hours", "1");
  set(image, ConfigScope::broker, "", "setting.of.a.later.version", "x");
  REQUIRE(effective_topic_config(config, image, "t").retention_ms == 5);
}

}  // namespace faultline
