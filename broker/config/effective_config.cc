#include "broker/config/effective_config.h"

#include "broker/config/stored_keys.h"

namespace faultline {

using metadata::ConfigScope;

BrokerConfig effective_broker_config(const BrokerConfig& config,
                                     const metadata::ClusterImage& image) {
  BrokerConfig effective = config;
  for (const std::string& name : {std::string(), std::to_string(config.node_id)}) {
    for (const auto& [key, value] : image.config(ConfigScope::broker, name)) {
      // Errors are ignored. See effective_config.h.
      if (broker_key_has_effect(key).has_value())
        static_cast<void>(set_broker_config(effective, key, value));
      else if (is_stored_in_vain(config, name, key, value))
        effective.stored_in_vain.emplace(name, key);
    }
  }
  return effective;
}

TopicConfig with_overrides(TopicConfig defaults, const metadata::ConfigValues& overrides) {
  for (const auto& [key, value] : overrides)
    static_cast<void>(topic_config_table().set(defaults, key, value));
  return defaults;
}

TopicConfig effective_topic_config(const BrokerConfig& config, const metadata::ClusterImage& image,
                                   std::string_view topic) {
  return with_overrides(effective_broker_config(config, image).topic_defaults,
                        image.config(ConfigScope::topic, topic));
}

}  // namespace faultline
