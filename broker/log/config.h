// LogConfig controls when a log begins a new segment, syncs, and deletes old records.
//
// The first group of fields holds Kafka's topic settings, with Kafka's names and defaults
// (segment.bytes, retention.ms ...). The second group is specific to Faultline.
#pragma once

#include <cstdint>
#include <optional>

#include "base/result.h"
#include "base/time.h"
#include "broker/compaction/policy.h"

namespace faultline {

/// The longest time in milliseconds (about 292 years) that does not overflow when it is converted
/// to nanoseconds.
inline constexpr std::int64_t longest_ms = INT64_MAX / 1'000'000;

struct LogConfig {
  // Kafka's topic settings.
  std::int64_t segment_bytes = 1 << 30;
  std::int64_t segment_ms = std::int64_t{7} * 24 * 3600 * 1000;
  std::int64_t index_interval_bytes = 4096;
  std::int64_t retention_ms = std::int64_t{7} * 24 * 3600 * 1000;  // -1 means forever.
  std::int64_t retention_bytes = -1;                               // -1 means no limit.
  /// The log syncs after this many records. With 1, it syncs before acknowledging (group commit).
  std::int64_t flush_messages = 1;
  std::int64_t max_message_bytes = 1048588;
  std::int64_t file_delete_delay_ms = 60000;
  bool deletes = true;  // Whether cleanup.policy includes "delete", which enables retention.
  /// This field is set if cleanup.policy includes "compact".
  std::optional<compaction::Policy> compaction{};

  // Settings specific to Faultline.
  /// This many bytes of the newest batches stay in memory for consumers at the end of the log.
  std::int64_t tail_cache_bytes = 1 << 20;
  /// After this many new bytes, the log syncs everything and writes the recovery point again.
  std::int64_t checkpoint_bytes = 64 << 20;
  std::int64_t io_timeout_ms = 30000;  // A write or sync that takes longer fences the log.
  /// A segment is kept at least this long after its last append, or after the log was opened. The
  /// monotonic clock measures this time, regardless of the wall clock.
  std::int64_t retention_grace_ms = 300000;

  /// Fails with invalid_argument and a message that names the invalid setting.
  Result<> validate() const;

  Duration io_timeout() const { return std::chrono::milliseconds(io_timeout_ms); }
  bool group_commit() const { return flush_messages == 1; }
};

}  // namespace faultline
