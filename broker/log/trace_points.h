// The trace points of logs. Appends are not traced, but the requests that cause them are.
#pragma once

#include <cstdint>
#include <string_view>
#include <tuple>

#include "runtime/trace_event.h"

namespace faultline {

inline constexpr TracePoint trace_log_opened{"log.opened", TraceLevel::info};
inline constexpr TracePoint trace_log_refused{"log.refused", TraceLevel::error};
inline constexpr TracePoint trace_log_summary_ignored{"log.summary_ignored", TraceLevel::info};
inline constexpr TracePoint trace_log_fenced{"log.fenced", TraceLevel::error};
inline constexpr TracePoint trace_log_no_space{"log.no_space", TraceLevel::warning};
inline constexpr TracePoint trace_log_synced{"log.synced", TraceLevel::debug};
inline constexpr TracePoint trace_log_rolled{"log.rolled", TraceLevel::debug};
inline constexpr TracePoint trace_log_corrupt_read{"log.corrupt_read", TraceLevel::error};
inline constexpr TracePoint trace_log_repaired{"log.repaired", TraceLevel::warning};
inline constexpr TracePoint trace_log_truncated{"log.truncated", TraceLevel::info};
inline constexpr TracePoint trace_log_remove_failed{"log.remove_failed", TraceLevel::warning};
inline constexpr TracePoint trace_log_cleaning{"log.cleaning", TraceLevel::info};
inline constexpr TracePoint trace_log_cleaned{"log.cleaned", TraceLevel::info};
inline constexpr TracePoint trace_log_cleaning_failed{"log.cleaning_failed", TraceLevel::warning};

/// A log has written its checkpoint file.
struct LogCheckpointed {
  std::string_view directory;
  std::int64_t recovery_point = 0;

  static constexpr TracePoint point{"log.checkpointed", TraceLevel::debug};
  static constexpr std::tuple fields{
      EventField("log", &LogCheckpointed::directory),
      EventField("recovery_point", &LogCheckpointed::recovery_point)};
};

/// A log has forgotten the producers that were idle for `age_ms`.
struct ProducersExpired {
  std::string_view directory;
  std::int64_t age_ms = 0;

  static constexpr TracePoint point{"log.producers_expired", TraceLevel::debug};
  static constexpr std::tuple fields{EventField("log", &ProducersExpired::directory),
                                     EventField("age_ms", &ProducersExpired::age_ms)};
};

/// The start offset of a log has increased.
struct LogStartRaised {
  std::string_view directory;
  std::int64_t log_start = 0;

  static constexpr TracePoint point{"log.start_raised", TraceLevel::info};
  static constexpr std::tuple fields{EventField("log", &LogStartRaised::directory),
                                     EventField("log_start", &LogStartRaised::log_start)};
};

/// The records from an offset on are about to be discarded.
struct CutOrdered {
  enum Cause : std::uint8_t { leader, failed_write, repair };

  std::string_view directory;
  std::int64_t from = 0;  // The value 0 stands for the whole log.
  std::uint8_t cause = leader;

  static constexpr TracePoint point{"log.cut_ordered", TraceLevel::debug};
  static constexpr std::tuple fields{EventField("log", &CutOrdered::directory),
                                     EventField("from", &CutOrdered::from),
                                     EventField("cause", &CutOrdered::cause)};
};

/// Compaction has omitted a record from the rewritten segment.
struct RecordCompacted {
  std::string_view directory;
  std::int64_t offset = 0;
  /// The newest offset with the same key, or `offset` itself for a tombstone that is purged.
  std::int64_t newest = 0;

  static constexpr TracePoint point{"log.record_compacted", TraceLevel::debug};
  static constexpr std::tuple fields{EventField("log", &RecordCompacted::directory),
                                     EventField("offset", &RecordCompacted::offset),
                                     EventField("newest", &RecordCompacted::newest)};
};

/// Retention is about to raise the log start.
struct RetentionDecided {
  std::string_view directory;
  std::int64_t log_start = 0;
  std::int64_t segment_start = 0;  // The start of the segment that holds the new log start.
  std::int64_t bytes_left = 0;

  static constexpr TracePoint point{"log.retention", TraceLevel::info};
  static constexpr std::tuple fields{EventField("log", &RetentionDecided::directory),
                                     EventField("log_start", &RetentionDecided::log_start),
                                     EventField("segment", &RetentionDecided::segment_start),
                                     EventField("bytes_left", &RetentionDecided::bytes_left)};
};

}  // namespace faultline
