// When a log is compacted, how far, and which of its segments become one.
//
//   log start           clean end                  end of the pass
//       |---- clean ------|-------- dirty ----------------|---- too young, not stable, or active ----|
//
// A pass writes both the clean and the dirty part again, so it waits until enough is dirty to be worth that.
// Sources: KIP-58 for the least lag, KIP-354 for the greatest.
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
  std::int64_t newest_ms = -1;  // the greatest timestamp of a record; -1: none
  std::int64_t age_ms = 0;      // since its first append
};

struct LogFacts {
  std::span<const SegmentFacts> closed;  // the segments but the active one
  std::int64_t stable_end = 0;           // the last stable offset
  std::int64_t clean_end = 0;
  std::int64_t reach = 0;  // where the furthest pass was to end
  std::int64_t last_horizon_ms = -1;
};

/// Why a pass is due; the more urgent, the later.
enum class Reason : std::uint8_t { none, delete_horizon, dirty_ratio, unfinished, max_lag };
std::string_view to_string(Reason reason);

struct Plan {
  Reason reason = Reason::none;
  std::int64_t end = 0;  // of a segment
  std::int64_t clean_bytes = 0;
  std::int64_t dirty_bytes = 0;

  std::int64_t dirty_ppm() const;
};

Plan plan_pass(const LogFacts& log, const Policy& policy, const Moment& moment);

/// Whether a dirty segment has waited for longer than max.compaction.lag.ms. The active one is closed then.
bool is_overdue(const SegmentFacts& segment, const Policy& policy, std::int64_t now_ms);

/// Whether `next` is compacted into the same file as what was `written` before it. Retention removes a segment by its newest
/// record, so old records that were joined with newer ones again and again would never go: only segments of one `period_ms` are.
bool may_join(const SegmentFacts& written, const SegmentFacts& next, std::int64_t segment_bytes, std::int64_t period_ms);

}  // namespace faultline::compaction
