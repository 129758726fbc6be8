// What the clients and the checks of a run may assume about its cluster, as plain values.
//
// traits_of() is the one place that asks which kind of cluster runs. Other code reads the member
// that names its need, so a new kind of cluster changes only that function.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/time.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// Before which commits a member of a group fetches the committed offsets.
enum class ReadBack : std::uint8_t { never, at_random, at_random_and_after_slow_commits };

struct ClusterTraits {
  // --- what the harness learns without a request ---

  bool reports_deletions = false;  // Each rise of a log start is heard when it happens.
  bool reports_expiries = false;   // So is each expiry of offsets, of a group and of a producer.
  /// Whether monitors compare the logs of the replicas, and see each truncation.
  bool has_watched_logs = false;
  /// Whether all timers of the brokers are known, so that a step may have a tight deadline.
  bool has_known_timers = false;

  // --- what the brokers promise ---

  bool is_sole_broker = false;  // It keeps a record with acks=1, and loses everything in a wipe.
  bool syncs_coordinators = false;  // Unless a setting of their topic says otherwise.
  /// Whether a broker doubts its wall clock. It then believes a step ahead only when it starts, and
  /// keeps a segment for some minutes after its last append.
  bool doubts_wall_clock = false;
  bool writes_all_dead_letters = false;
  bool compacts_active_segment = false;
  bool may_forget_log_start = false;  // In a crash.
  /// Whether a producer's idle time counts from the timestamps of its records.
  bool ages_producers_by_timestamps = false;
  bool may_restart_generations = false;  // Of a group, even if nothing has expired.

  // --- what the brokers accept, and how they respond ---

  bool may_lack_requests = false;
  bool may_respond_like_kafka = false;  // Where a script says that our broker differs from Kafka.
  /// Whether a share group can have its own limits on deliveries and on locks, as since Kafka 4.3.
  bool has_limits_for_each_share_group = false;
  bool has_large_segments = false;  // None is below kafka_segment_bytes_min.
  /// How long brokers that accept connections may still need to form one cluster. It is unset if
  /// the harness knows when they have, and which ids they have.
  std::optional<Duration> registration_time;
  /// After how long a coordinator tries again to create the state of a share-partition.
  Duration share_state_retry{};
  std::string_view rule_of_errors;  // The anomaly of an error that no fault explains.

  // --- how the clients behave ---

  bool has_java_clients = false;  // They have the retries and the batches of Kafka's own clients.
  bool negotiates_transaction_version = false;  // Unless the scenario states one.
  /// Whether admins may send changes to a controller (KIP-919). Ours takes them only from nodes.
  bool asks_controllers = false;
  std::int64_t consumer_racks = 0;  // With 0, consumers read from leaders only.
  ReadBack read_back = ReadBack::never;
  Duration final_fetch_wait{};  // The longest fetch.max.wait.ms of a final read.
  Duration end_read_pause{};    // Between two requests of the end reader to one broker.
  Duration observer_pause{};    // Between two requests of ProtocolView to one broker.
};

/// Who runs the brokers: the harness as the scenario says, or somebody else, as for `verify`.
enum class BrokersOf : std::uint8_t { scenario, user };

/// Requires: the scenario has been sampled.
ClusterTraits traits_of(const Scenario& scenario, BrokersOf owner);

}  // namespace faultline::harness
