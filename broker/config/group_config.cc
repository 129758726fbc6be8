#include <array>

#include "broker/config/group_config.h"

namespace faultline {
namespace {

constexpr std::string_view assigns_at_once = "The coordinator computes each assignment at once.";
constexpr std::string_view no_such_groups =
    "There are no share groups, and no groups of the streams protocol.";

constexpr ConfigKey<GroupConfig> unused(std::string_view name,
                                        ConfigKey<GroupConfig>::Member member, std::string_view why,
                                        std::int64_t min = 0) {
  return ConfigKey<GroupConfig>{name, member, why, min}.without_effect();
}

constexpr std::array group_keys{
    ConfigKey<GroupConfig>{"consumer.session.timeout.ms", &GroupConfig::session_timeout_ms,
                           "A member that is silent for this long is removed.", 1},
    ConfigKey<GroupConfig>{"consumer.heartbeat.interval.ms", &GroupConfig::heartbeat_interval_ms,
                           "How often members send heartbeats.", 1},
    unused("consumer.assignment.interval.ms", &GroupConfig::unused_number, assigns_at_once, 0),
    unused("consumer.assignor.offload.enable", &GroupConfig::unused_flag, assigns_at_once),
    unused("errors.deadletterqueue.copy.record.enable", &GroupConfig::unused_flag, no_such_groups),
    unused("errors.deadletterqueue.topic.name", &GroupConfig::unused_text, no_such_groups),
    unused("share.assignment.interval.ms", &GroupConfig::unused_number, no_such_groups, 0),
    unused("share.assignor.offload.enable", &GroupConfig::unused_flag, no_such_groups),
    unused("share.auto.offset.reset", &GroupConfig::unused_text, no_such_groups),
    unused("share.delivery.count.limit", &GroupConfig::unused_number, no_such_groups, 2),
    unused("share.heartbeat.interval.ms", &GroupConfig::unused_number, no_such_groups, 1),
    unused("share.isolation.level", &GroupConfig::unused_text, no_such_groups),
    unused("share.partition.max.record.locks", &GroupConfig::unused_number, no_such_groups, 100),
    unused("share.record.lock.duration.ms", &GroupConfig::unused_number, no_such_groups, 1000),
    unused("share.renew.acknowledge.enable", &GroupConfig::unused_flag, no_such_groups),
    unused("share.session.timeout.ms", &GroupConfig::unused_number, no_such_groups, 1),
    unused("streams.acceptable.recovery.lag", &GroupConfig::unused_wide, no_such_groups, 0),
    unused("streams.assignment.interval.ms", &GroupConfig::unused_number, no_such_groups, 0),
    unused("streams.assignor.name", &GroupConfig::unused_text, no_such_groups),
    unused("streams.assignor.offload.enable", &GroupConfig::unused_flag, no_such_groups),
    unused("streams.heartbeat.interval.ms", &GroupConfig::unused_number, no_such_groups, 1),
    unused("streams.initial.rebalance.delay.ms", &GroupConfig::unused_number, no_such_groups, 0),
    unused("streams.num.standby.replicas", &GroupConfig::unused_number, no_such_groups, 0),
    unused("streams.num.warmup.replicas", &GroupConfig::unused_number, no_such_groups, 0),
    unused("streams.rack.aware.assignment.tags", &GroupConfig::unused_text, no_such_groups),
    unused("streams.session.timeout.ms", &GroupConfig::unused_number, no_such_groups, 1),
    unused("streams.task.offset.interval.ms", &GroupConfig::unused_number, no_such_groups, 1),
};
constexpr ConfigTable<GroupConfig> group_table(group_keys);

GroupConfig group_defaults(const BrokerConfig& broker) {
  return {broker.group_consumer_session_timeout_ms, broker.group_consumer_heartbeat_interval_ms};
}

}  // namespace

const ConfigTable<GroupConfig>& group_config_table() { return group_table; }

Result<GroupConfig> group_config_of(const BrokerConfig& broker,
                                    const metadata::ConfigValues& overrides) {
  GroupConfig config = group_defaults(broker);
  for (const auto& [key, value] : overrides) TRY(group_table.set(config, key, value));
  if (config.heartbeat_interval_ms < config.session_timeout_ms) return config;
  return Error(Errc::invalid_argument, "consumer.heartbeat.interval.ms (" +
                                           std::to_string(config.heartbeat_interval_ms) +
                                           ") must be less than consumer.session.timeout.ms (" +
                                           std::to_string(config.session_timeout_ms) + ")");
}

GroupConfig effective_group_config(const BrokerConfig& broker, const metadata::ClusterImage& image,
                                   std::string_view group_id) {
  const Result<GroupConfig> config =
      group_config_of(broker, image.config(metadata::ConfigScope::group, group_id));
  return config ? *config : group_defaults(broker);
}

}  // namespace faultline
