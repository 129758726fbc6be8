// Computes the effective settings. The sources are, in order: the broker's startup settings, then
// the settings in the metadata for all brokers, for this broker, and for the topic. The last source
// wins.
#pragma once

#include <string_view>

#include "broker/config/broker_config.h"
#include "broker/config/topic_config.h"
#include "broker/metadata/image.h"

namespace faultline {

/// Returns this broker's settings, including its topic defaults. Settings that this build does not
/// know are ignored.
BrokerConfig effective_broker_config(const BrokerConfig& config,
                                     const metadata::ClusterImage& image);

/// Returns `defaults` with `overrides` applied. The overrides use topic keys.
TopicConfig with_overrides(TopicConfig defaults, const metadata::ConfigValues& overrides);

TopicConfig effective_topic_config(const BrokerConfig& config, const metadata::ClusterImage& image,
                                   std::string_view topic);

}  // namespace faultline
