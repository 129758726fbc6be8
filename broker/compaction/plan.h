// Decides when a log is compacted, how far, and which of its segments are merged.
//
// A log consists of three consecutive parts:
// - The clean part extends from the log start to the clean end.
// - The dirty part extends from the clean end to the end of the pass.
// - The remaining segments are too young, not yet stable, or active.
//
// A pass rewrites both the clean and the dirty part, so it waits until enough is dirty to justify
// the work.
// Sources: KIP-58 for the minimum lag, KIP-354 for the maximum lag.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "broker/compaction/policy.h"
#include "broker/compaction/record_filter.h"

namespace faultline::compaction {

struct SegmentFacts {
  std::int64_t next_offset = 0;
  std::int64_t bytes = 0;
  std::int64_t newest_ms = -1;  // The greatest record timestamp, or -1 if there is none.
  std::int64_t age_ms = 0;      // The time since the first append to the segment.
};

struct LogFacts {
  std::span<const SegmentFacts> closed;  // All segments except the active segment.
  std::int64_t stable_end = 0;           // The last stable offset.
  std::int64_t clean_end = 0;
  std::int64_t reach = 0;  // The furthest planned end of any pass.
  std::int64_t last_horizon_ms = -1;
};

/// Why a pass is due. Later values are more urgent.
enum class Reason : std::uint8_t { none, delete_horizon, dirty_ratio, unfinished, max_lag };
std::string_view to_string(Reason reason);

struct Plan {
  Reason reason = Reason::none;
  std::int64_t end = 0;  // This offset is always the end of a segment.
  std::int64_t clean_bytes = 0;
  std::int64_t dirty_bytes = 0;

  /// Returns the dirty share of the bytes in the pass, in millionths.
  std::int64_t dirty_ppm() const;
};

Plan plan_pass(const LogFacts& log, const Policy& policy, const Moment& moment);

/// Returns whether a dirty segment has waited longer than max.compaction.lag.ms. An overdue active
/// segment gets closed.
bool is_overdue(const SegmentFacts& segment, const Policy& policy, std::int64_t now_ms);

/// Returns whether `next` is compacted into the same file as the data `written` before it.
/// Retention removes a segment based on its newest record, so old records that were repeatedly
/// joined with newer ones would never be removed. Therefore only segments from the same `period_ms`
/// are joined.
bool may_join(const SegmentFacts& written, const SegmentFacts& next, std::int64_t segment_bytes,
              std::int64_t period_ms);

}  // namespace faultline::compaction
