// The effective settings of a topic. They come from the topic's configuration, the brokers'
// configuration, or Kafka's defaults. An [[action]] or [cluster.first_config] changes them during a
// run, so a check demands only what all of their values promise.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

/// The settings with which a client has made a topic during the run.
using MadeSettings = std::map<std::string, std::string>;

/// Returns the value of `key` as the topic is created with it, under [cluster.config]. `broker_key`
/// is the key's name in the broker configuration. `standard` is the default if neither key is set.
std::string_view topic_setting(const Scenario& scenario, std::string_view topic,
                               std::string_view key, std::string_view broker_key,
                               std::string_view standard);
/// Returns topic_setting(), followed by the other values that the scenario gives the key. If
/// `made` has the key, that is the only value.
std::vector<std::string_view> topic_values(const Scenario& scenario, std::string_view topic,
                                           std::string_view key, std::string_view broker_key,
                                           std::string_view standard,
                                           const MadeSettings* made = nullptr);

/// Returns the size of the largest batch that the topic always takes, or INT64_MAX if the scenario
/// states no limit.
std::int64_t batch_limit(const Scenario& scenario, std::string_view topic);
/// Returns the lowest max.message.bytes that the topic has, which may be Kafka's default.
std::int64_t message_limit(const Scenario& scenario, std::string_view topic);
/// Returns whether the topic always syncs records before it acknowledges them.
bool syncs(const Scenario& scenario, std::string_view topic);
/// Returns the lowest min.insync.replicas that the topic has.
std::int32_t min_insync_replicas(const Scenario& scenario, std::string_view topic);
/// Returns whether an admin or an action may change min.insync.replicas of any topic.
bool minimum_may_change(const Scenario& scenario);

/// Returns whether the scenario lets the topic be compacted at any time of the run.
bool compacts(const Scenario& scenario, std::string_view topic);

/// What clients and checks need to know about one topic. A guarantee is true if all values of a
/// setting give it. A risk or a feature is true if any value has it.
struct ResolvedTopic {
  std::int32_t partitions = 0;  // In the end. It is 0 for a topic that the scenario does not state.
  std::int32_t first_partitions = 0;
  std::optional<Duration> grows_at;
  bool syncs = false;
  std::int32_t min_insync_replicas = 1;
  /// An [[action]] can ask for an unclean election, whatever the settings are.
  bool allows_unclean_election = false;
  /// Whether the end of its logs may go back without a defect. That loses committed records, but
  /// perhaps none that a client knows of, so the history need not show a loss.
  bool may_lose_committed = false;
  bool compacts = false;  // It stays true if a client ends the compaction, because the gaps stay.
  bool has_transactions = false;
  bool has_append_time = false;
  bool has_create_time = false;  // A broker may take the age of a record from its producer's stamp.
  std::int64_t batch_limit = 0;  // See batch_limit().
  std::int64_t message_limit = 0;  // See message_limit().
  // The strictest limits. One that is unset deletes nothing.
  std::optional<Duration> retention_age;
  std::optional<std::int64_t> retention_bytes;

  /// Returns `grows_at` if that adds this partition.
  std::optional<Duration> added_at(std::int32_t partition) const {
    return partition == partitions - 1 ? grows_at : std::nullopt;
  }
};

/// It reads much of the scenario, so a run keeps the result (topics/topic_table.h). `made` is null
/// unless a client has made the topic.
ResolvedTopic resolve_topic(const Scenario& scenario, std::string_view topic,
                            const MadeSettings* made);

}  // namespace faultline::harness
