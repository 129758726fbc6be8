// The effective settings of a topic at the start of a scenario. They come from the topic's
// configuration, the brokers' configuration, or Kafka's defaults.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

/// Returns the value of `key` as text. `broker_key` is the key's name in the broker configuration.
/// `standard` is the default if neither key is set.
std::string_view topic_setting(const Scenario& scenario, std::string_view topic,
                               std::string_view key, std::string_view broker_key,
                               std::string_view standard);

/// Returns whether the topic syncs records before it acknowledges them.
bool syncs(const Scenario& scenario, std::string_view topic);
std::int32_t min_insync_replicas(const Scenario& scenario, std::string_view topic);

/// Returns whether the topic's cleanup.policy includes "compact".
bool compacts(const Scenario& scenario, std::string_view topic);

}  // namespace faultline::harness
