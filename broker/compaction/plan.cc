#include "broker/compaction/plan.h"

namespace faultline::compaction {

std::string_view to_string(Reason reason) {
  switch (reason) {
    case Reason::none: return "none";
    case Reason::delete_horizon: return "delete.retention.ms";
    case Reason::dirty_ratio: return "min.cleanable.dirty.ratio";
    case Reason::unfinished: return "unfinished";
    case Reason::max_lag: return "max.compaction.lag.ms";
  }
  return "?";
}

std::int64_t Plan::dirty_ppm() const {
  constexpr std::int64_t million = 1'000'000;
  if (dirty_bytes == 0) return 0;
  const std::int64_t bytes = clean_bytes + dirty_bytes;
  // For very large sizes, divide first to avoid overflow.
  return dirty_bytes > INT64_MAX / million ? dirty_bytes / (bytes / million)
                                           : dirty_bytes * million / bytes;
}

bool is_overdue(const SegmentFacts& segment, const Policy& policy, std::int64_t now_ms) {
  const bool has_old_records = segment.newest_ms >= 0 && segment.newest_ms < now_ms &&
                               now_ms - segment.newest_ms > policy.lag_ms_max;
  return segment.bytes > 0 && (segment.age_ms > policy.lag_ms_max || has_old_records);
}

Plan plan_pass(const LogFacts& log, const Policy& policy, const Moment& moment) {
  Plan plan;
  bool overdue = false;
  for (const SegmentFacts& segment : log.closed) {
    const bool dirty = segment.next_offset > log.clean_end;
    const bool young =
        policy.lag_ms_min > 0 && segment.newest_ms >= moment.now_ms - policy.lag_ms_min;
    if (segment.next_offset > log.stable_end || (dirty && young)) break;
    plan.end = segment.next_offset;
    (dirty ? plan.dirty_bytes : plan.clean_bytes) += segment.bytes;
    overdue = overdue || (dirty && is_overdue(segment, policy, moment.now_ms));
  }

  if (plan.dirty_bytes > 0) {
    if (plan.dirty_ppm() >= policy.dirty_ppm_min) plan.reason = Reason::dirty_ratio;
    if (log.clean_end < log.reach) plan.reason = Reason::unfinished;
    if (overdue) plan.reason = Reason::max_lag;
  }

  // Tombstones are removed even from a log that is no longer written to.
  const bool expired =
      moment.may_purge && log.last_horizon_ms >= 0 && log.last_horizon_ms <= moment.now_ms;
  const bool covers_clean = plan.clean_bytes > 0 && plan.end >= log.clean_end;
  if (plan.reason == Reason::none && expired && covers_clean) plan.reason = Reason::delete_horizon;
  return plan;
}

bool may_join(const SegmentFacts& written, const SegmentFacts& next, std::int64_t segment_bytes,
              std::int64_t period_ms) {
  const bool dated = written.newest_ms >= 0 && next.newest_ms >= 0;
  if (dated && written.newest_ms / period_ms != next.newest_ms / period_ms) return false;
  // The compactor joins a small segment even with a full segment. Otherwise each emptied segment
  // would stay as a tiny file.
  return written.bytes + next.bytes <= segment_bytes || written.bytes <= segment_bytes / 8;
}

}  // namespace faultline::compaction
