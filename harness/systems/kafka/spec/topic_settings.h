// The effective settings of a topic. They come from the topic's configuration, the brokers'
// configuration, or Kafka's defaults. An [[action]] or [cluster.first_config] changes them during a
// run, so a check demands only what all of their values promise.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

/// Returns the value of `key` as the topic is created with it, under [cluster.config]. `broker_key`
/// is the key's name in the broker configuration. `standard` is the default if neither key is set.
std::string_view topic_setting(const Scenario& scenario, std::string_view topic,
                               std::string_view key, std::string_view broker_key,
                               std::string_view standard);
/// Returns topic_setting(), followed by the other values that the scenario gives the key.
std::vector<std::string_view> topic_values(const Scenario& scenario, std::string_view topic,
                                           std::string_view key, std::string_view broker_key,
                                           std::string_view standard);

/// Returns the size of the largest batch that the topic always takes, or INT64_MAX if the scenario
/// states no limit.
std::int64_t batch_limit(const Scenario& scenario, std::string_view topic);
/// Returns the lowest max.message.bytes that the topic has, which may be Kafka's default.
std::int64_t message_limit(const Scenario& scenario, std::string_view topic);
/// Returns whether the topic always syncs records before it acknowledges them.
bool syncs(const Scenario& scenario, std::string_view topic);
/// Returns the lowest min.insync.replicas that the topic has.
std::int32_t min_insync_replicas(const Scenario& scenario, std::string_view topic);
/// Returns the topic's `grows_at` if that adds this partition.
std::optional<Duration> added_at(const Scenario& scenario, const TopicPartition& partition);
/// Returns whether an admin or an action may change min.insync.replicas of any topic.
bool minimum_may_change(const Scenario& scenario);

// These return whether the topic has the property at any time of the run.

bool compacts(const Scenario& scenario, std::string_view topic);
bool has_append_time(const Scenario& scenario, std::string_view topic);
/// An [[action]] can ask for an unclean election, whatever the settings are.
bool may_elect_uncleanly(const Scenario& scenario, std::string_view topic);

}  // namespace faultline::harness
