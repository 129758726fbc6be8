// The settings in force: those that the broker was started with and, on top of them, those in the metadata for all brokers, for
// this broker, and for the topic. The last one wins.
#pragma once

#include <string_view>

#include "broker/config/broker_config.h"
#include "broker/config/topic_config.h"
#include "broker/metadata/image.h"

namespace faultline {

/// The settings of this broker, with its defaults for topics. Settings that this build does not know are left out.
BrokerConfig effective_broker_config(const BrokerConfig& config, const metadata::ClusterImage& image);

/// `defaults` with `overrides`, by topic keys, on top.
TopicConfig with_overrides(TopicConfig defaults, const metadata::ConfigValues& overrides);

TopicConfig effective_topic_config(const BrokerConfig& config, const metadata::ClusterImage& image, std::string_view topic);

}  // namespace faultline
