// ConfigSources: where the value of a setting comes from. DescribeConfigs lists all places that have one; the first is in force.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/config/topic_config.h"
#include "broker/metadata/image.h"

namespace faultline {

/// Numbers of the protocol (org.apache.kafka.clients.admin.ConfigEntry.ConfigSource).
enum class ConfigSource : std::int8_t {
  topic = 1,
  this_broker = 2,  // in the metadata, for this broker
  all_brokers = 3,  // in the metadata, for all brokers
  started_with = 4,
  built_in = 5,
  logger = 6,
  group = 8,
};

class ConfigSources {
 public:
  struct Value {
    std::string key;  // under which it is set there
    std::string text;
    ConfigSource source = ConfigSource::built_in;
  };

  /// Both outlive this.
  ConfigSources(const BrokerConfig& config, const metadata::ClusterImage& image) : config_(config), image_(image) {}

  /// Every place that sets a topic's setting, with what is set for the topic itself; the built-in default is the last.
  std::vector<Value> of_topic_key(const ConfigKey<TopicConfig>& key, const metadata::ConfigValues& overrides) const;
  /// The same for a broker's default of a setting of topics.
  std::vector<Value> of_default(const ConfigKey<TopicConfig>& key) const;
  /// For a setting of the broker itself.
  std::vector<Value> of_broker_key(const ConfigKey<BrokerConfig>& key) const;
  /// What is set for all brokers, and nothing else.
  std::optional<Value> of_all_brokers(const ConfigKey<TopicConfig>& key) const;
  std::optional<Value> of_all_brokers(const ConfigKey<BrokerConfig>& key) const;

 private:
  std::optional<Value> dynamic(const ConfigKey<BrokerConfig>& key, const std::string& broker, ConfigSource source) const;
  std::optional<Value> dynamic(const ConfigKey<TopicConfig>& key, const std::string& broker, ConfigSource source) const;

  const BrokerConfig& config_;
  const metadata::ClusterImage& image_;
};

/// The broker key that sets the default of a topic key in the same unit; the topic key if there is none.
std::string_view broker_key_of(std::string_view topic_key);

}  // namespace faultline
