#include "broker/config/startup/kafka_values.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/text.h"
#include "broker/config/kafka_keys.h"

namespace faultline::startup {
namespace {

std::int64_t nearest_number(std::string_view name, std::int64_t number) {
  if (is_listed("log.retention.ms, log.retention.minutes, log.retention.hours", name))
    return std::max<std::int64_t>(number, -1);
  if (name == "queued.max.request.bytes" && number <= 0)
    return BrokerConfig().queued_max_request_bytes;

  const ConfigKey<BrokerConfig>* key = broker_config_table().find(name);
  const bool is_amount = name.ends_with(".ms") || name.ends_with(".seconds") ||
                         name.find(".bytes") != std::string_view::npos;
  if (key == nullptr || !is_amount) return number;
  if (number < 0) return name == "connections.max.idle.ms" ? key->max : number;
  return std::clamp(number, key->min, key->max);
}

}  // namespace

void adapt_value(Setting& setting, std::vector<std::string>& warnings) {
  const std::string_view name = usual_key(without_listener_prefix(setting.key));
  std::string& value = setting.value;
  value = normal_value(metadata::ConfigScope::broker, setting.key, value);
  const std::optional<std::int64_t> number = integer_value<std::int64_t>(value);
  if (!number || nearest_number(name, *number) == *number) return;
  value = std::to_string(nearest_number(name, *number));
  warnings.push_back(fmt::format("{}: {} is outside this broker's range, so it uses {}",
                                 setting.origin, setting.key, value));
}

void adapt_limits(const SettingList& settings, BrokerConfig& config) {
  if (config.topic_defaults.max_message_bytes > config.socket_request_max_bytes) {
    config.topic_defaults.max_message_bytes = config.socket_request_max_bytes;
    config.warnings.emplace_back(
        "message.max.bytes is lowered to socket.request.max.bytes, because no larger batch can "
        "arrive");
  }
  config.queued_max_request_bytes =
      std::max<std::int64_t>(config.queued_max_request_bytes, config.socket_request_max_bytes);

  // An interval that was chosen for Kafka's session timeout may be too long for ours.
  if (!settings.has("broker.session.timeout.ms"))
    config.broker_session_timeout_ms =
        std::max(config.broker_session_timeout_ms, 4 * config.broker_heartbeat_interval_ms);

  // Some images set these factors to 1 by themselves, so groups must not wait for three brokers.
  const bool stays_alone = config.is_alone() && config.zookeeper_connect.empty();
  if (list_items(config.controller_quorum_bootstrap_servers).size() >= 3 || stays_alone) return;
  if (!settings.has("offsets.topic.replication.factor"))
    config.offsets_topic_replication_factor = -1;
  if (!settings.has("transaction.state.log.replication.factor"))
    config.transaction_state_log_replication_factor = -1;
}

}  // namespace faultline::startup
