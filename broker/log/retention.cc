#include "broker/log/retention.h"

#include <algorithm>

namespace faultline {

std::int64_t Retention::new_log_start(const LogSegments& segments, std::int64_t log_start,
                                      std::int64_t removable_end) {
  std::uint64_t left = segments.size_bytes();
  std::int64_t start = log_start;
  for (std::size_t i = 0; i + 1 < segments.all().size(); ++i) {
    const Segment& segment = *segments.all()[i];
    const std::int64_t end = segments.all()[i + 1]->base_offset;
    if (end > removable_end) break;
    const bool exceeds_size_limit =
        config_.deletes && config_.retention_bytes >= 0 &&
        left - segment.written_bytes >= static_cast<std::uint64_t>(config_.retention_bytes);
    if (!exceeds_size_limit && !too_old(segment) && end > log_start) break;
    left -= segment.written_bytes;
    start = std::max(start, end);
  }
  return start;
}

bool Retention::too_old(const Segment& segment) {
  if (!config_.deletes || config_.retention_ms < 0) return false;
  const std::int64_t newest = segment.index.max_timestamp();
  const bool has_timestamp = newest != SparseIndex::no_timestamp;
  const bool has_grace = context_.commons == nullptr || context_.commons->has_retention_grace;
  const std::int64_t grace_ms = has_grace ? config_.retention_grace_ms : 0;
  const std::int64_t kept_ms =
      has_timestamp ? std::min(config_.retention_ms, grace_ms) : config_.retention_ms;
  const std::int64_t idle_ms = (context_.clock.now() - segment.last_append) / 1ms;
  if (idle_ms < kept_ms) return false;
  // A segment that this process has kept for the whole retention time is old, whatever the trusted
  // time says. So a clock in doubt cannot let a busy topic fill the disk.
  const std::int64_t trusted_ms = wall_ms();
  const std::int64_t now_ms =
      idle_ms > config_.retention_ms ? to_unix_ms(context_.clock.wall_now()) : trusted_ms;
  return !has_timestamp || now_ms - newest > config_.retention_ms;
}

}  // namespace faultline
