// What is in force for a topic of a scenario when it begins: the topic's own configuration, the brokers', or Kafka's.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

/// The value of `key`, as text. `broker_key`: its name in the configuration of brokers; `standard`: where neither says anything.
std::string_view topic_setting(const Scenario& scenario, std::string_view topic, std::string_view key,
                               std::string_view broker_key, std::string_view standard);

/// Whether the topic syncs before it acknowledges.
bool syncs(const Scenario& scenario, std::string_view topic);
std::int32_t min_insync_replicas(const Scenario& scenario, std::string_view topic);

/// Whether its cleanup.policy has "compact".
bool compacts(const Scenario& scenario, std::string_view topic);

}  // namespace faultline::harness
