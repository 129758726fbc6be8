// LogConfig: when a log begins a new segment, syncs, and deletes old records.
//
// The first group are Kafka's topic settings with their names and defaults (segment.bytes, retention.ms ...), the second are this
// program's own.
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
  // Kafka's.
  std::int64_t segment_bytes = 1 << 30;
  std::int64_t segment_ms = std::int64_t{7} * 24 * 3600 * 1000;
  std::int64_t index_interval_bytes = 4096;
  std::int64_t retention_ms = std::int64_t{7} * 24 * 3600 * 1000;  // -1: for ever
  std::int64_t retention_bytes = -1;                               // -1: no limit
  /// 1: sync before acknowledging (group commit); more: sync after this many records
  std::int64_t flush_messages = 1;
  std::int64_t max_message_bytes = 1048588;
  std::int64_t file_delete_delay_ms = 60000;
  bool deletes = true;                             // cleanup.policy has "delete": retention applies
  std::optional<compaction::Policy> compaction{};  // set if cleanup.policy has "compact"

  // Ours.
  std::int64_t tail_cache_bytes = 1 << 20;  // newest batches kept in memory for consumers at the tail
  /// After this many new bytes, the log syncs everything and writes the recovery point again.
  std::int64_t checkpoint_bytes = 64 << 20;
  std::int64_t io_timeout_ms = 30000;        // a write or sync that takes longer fences the log
  std::int64_t retention_grace_ms = 300000;  // how long a segment is kept after its last append or the opening, by the monotonic
                                             // clock, whatever the wall clock says

  /// Errors: invalid_argument, naming the setting.
  Result<> validate() const;

  Duration io_timeout() const { return std::chrono::milliseconds(io_timeout_ms); }
  bool group_commit() const { return flush_messages == 1; }
};

}  // namespace faultline
