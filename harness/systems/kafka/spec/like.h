// The scenario key `like` selects the profile to simulate: Faultline's broker, or Apache Kafka with
// its Java clients.
//
// A profile is a set of defaults, which the scenario can override. Faultline's own profile has
// short timeouts, so that a run of some seconds has many failovers. The Kafka profiles have Kafka's
// defaults, and disable the features that only our broker has. docs/concepts/fidelity.md compares
// them with Kafka itself.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

/// Kafka 4 refuses a record that is an hour ahead (KIP-1030). A program's clock jumps by more than
/// that whenever `app` skips time.
inline bool limits_future_timestamps(const Scenario& scenario) {
  return spec_of(scenario).like == Like::kafka_4 && !has_applications(scenario);
}

inline constexpr std::int64_t kafka_segment_bytes_min = 1 << 20;  // Since Kafka 4 (KIP-1030).

inline bool is_like_kafka(const Scenario& scenario) {
  return spec_of(scenario).like != Like::faultline;
}

/// Returns a product name such as "Apache Kafka 4.4".
std::string_view product_of(Like like);

/// Returns the profile's default server settings, keyed as in server.properties.
std::span<const std::pair<std::string_view, std::string_view>> server_defaults(
    const Scenario& scenario);

/// A client's timeouts and intervals. Each kind of client uses only some of them.
struct ClientTimes {
  Duration request;    // request.timeout.ms
  Duration delivery;   // delivery.timeout.ms
  Duration linger;     // linger.ms
  Duration session;    // session.timeout.ms
  Duration heartbeat;  // heartbeat.interval.ms
  Duration rebalance;  // The time that the group waits for a member.
  /// The value of max.poll.interval.ms. If it is unset, a member never leaves for being slow.
  std::optional<Duration> max_poll;
  Duration commit_every;         // auto.commit.interval.ms
  Duration transaction;          // transaction.timeout.ms
  Duration metadata_age = 5min;  // metadata.max.age.ms
};

/// Returns the times that the scenario sets for the client, with the profile's defaults for the
/// rest. A default stays within the limits that the brokers' settings give.
ClientTimes times_of(const Scenario& scenario, const Producer& producer);
ClientTimes times_of(const Scenario& scenario, const Group& group);
ClientTimes times_of(const Scenario& scenario, const Pipeline& pipeline);
ClientTimes times_of(const Scenario& scenario, const ShareGroup& group);
Duration lock_duration_of(const Scenario& scenario, const ShareGroup& group);
std::int64_t delivery_limit_of(const Scenario& scenario, const ShareGroup& group);
std::int64_t max_locks_of(const Scenario& scenario, const ShareGroup& group);

CommitMode commit_mode_of(const Scenario& scenario, const Group& group);
/// Returns the effective auto.offset.reset, or nullopt if members never reset. It applies when a
/// position is outside the log or the group has lost its offsets.
std::optional<StartAt> reset_of(const Scenario& scenario, const Members& members);
/// Returns the versions from which a process picks one at random.
std::vector<std::int64_t> transaction_versions_of(const Scenario& scenario,
                                                  const Pipeline& pipeline);

bool is_idempotent(const Producer& producer);
/// Returns whether the producer's retries can overtake each other.
bool may_reorder(const Scenario& scenario, const Producer& producer);

/// Returns the extra time that the `[liveness]` bounds allow for timeouts to expire. It is 0 for
/// the defaults of Faultline's profile.
Duration longest_timeouts(const Scenario& scenario);
/// Returns the time that the healed system may take to catch up.
inline Duration catch_up_bound(const Scenario& scenario) {
  return scenario.liveness_bound + longest_timeouts(scenario);
}

}  // namespace faultline::harness
