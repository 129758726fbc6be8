#include <array>

#include "broker/config/group_config.h"

namespace faultline {
namespace {

constexpr std::array group_keys{
    ConfigKey<GroupConfig>{"consumer.session.timeout.ms", &GroupConfig::session_timeout_ms,
                           "A member that is silent for this long is removed.", 1},
    ConfigKey<GroupConfig>{"consumer.heartbeat.interval.ms", &GroupConfig::heartbeat_interval_ms,
                           "How often members send heartbeats.", 1},
};
constexpr ConfigTable<GroupConfig> group_table(group_keys);

GroupConfig group_defaults(const BrokerConfig& broker) {
  return {broker.group_consumer_session_timeout_ms, broker.group_consumer_heartbeat_interval_ms};
}

}  // namespace

const ConfigTable<GroupConfig>& group_config_table() { return group_table; }

Result<GroupConfig> group_config_of(const BrokerConfig& broker, const metadata::ConfigValues& overrides) {
  GroupConfig config = group_defaults(broker);
  for (const auto& [key, value] : overrides) TRY(group_table.set(config, key, value));
  if (config.heartbeat_interval_ms < config.session_timeout_ms) return config;
  return Error(Errc::invalid_argument, "consumer.heartbeat.interval.ms (" + std::to_string(config.heartbeat_interval_ms) +
                                           ") must be less than consumer.session.timeout.ms (" +
                                           std::to_string(config.session_timeout_ms) + ")");
}

GroupConfig effective_group_config(const BrokerConfig& broker, const metadata::ClusterImage& image, std::string_view group_id) {
  const Result<GroupConfig> config = group_config_of(broker, image.config(metadata::ConfigScope::group, group_id));
  return config ? *config : group_defaults(broker);
}

}  // namespace faultline
