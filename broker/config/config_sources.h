// ConfigSources: where the value of a setting comes from. DescribeConfigs lists all sources that
// have a value. The first is in effect.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/config/topic_config.h"
#include "broker/metadata/image.h"

namespace faultline {

/// The values are those of the Kafka protocol
/// (org.apache.kafka.clients.admin.ConfigEntry.ConfigSource).
enum class ConfigSource : std::int8_t {
  topic = 1,
  this_broker = 2,  // The metadata set the value for this broker.
  all_brokers = 3,  // The metadata set the value for all brokers.
  started_with = 4,
  built_in = 5,
  logger = 6,
  group = 8,
};

class ConfigSources {
 public:
  struct Value {
    std::string key;  // The key that this source uses.
    std::string text;
    ConfigSource source = ConfigSource::built_in;
  };

  /// Requires: `config` and `image` outlive this.
  ConfigSources(const BrokerConfig& config, const metadata::ClusterImage& image)
      : config_(config), image_(image) {}

  /// Returns a topic setting's value from every source, including the topic's own `overrides`. The
  /// built-in default comes last.
  std::vector<Value> of_topic_key(const ConfigKey<TopicConfig>& key,
                                  const metadata::ConfigValues& overrides) const;
  /// Like of_topic_key(), but for the broker's default of a topic setting.
  std::vector<Value> of_default(const ConfigKey<TopicConfig>& key) const;
  /// Like of_topic_key(), but for a setting of the broker itself.
  std::vector<Value> of_broker_key(const ConfigKey<BrokerConfig>& key) const;
  /// Returns only the value that is set for all brokers.
  std::optional<Value> of_all_brokers(const ConfigKey<TopicConfig>& key) const;
  std::optional<Value> of_all_brokers(const ConfigKey<BrokerConfig>& key) const;

 private:
  std::optional<Value> dynamic(const ConfigKey<BrokerConfig>& key, const std::string& broker,
                               ConfigSource source) const;
  std::optional<Value> dynamic(const ConfigKey<TopicConfig>& key, const std::string& broker,
                               ConfigSource source) const;

  const BrokerConfig& config_;
  const metadata::ClusterImage& image_;
};

/// Returns the broker key that sets the default of `topic_key` in the same unit. Returns
/// `topic_key` itself if there is no such key.
std::string_view broker_key_of(std::string_view topic_key);

}  // namespace faultline
