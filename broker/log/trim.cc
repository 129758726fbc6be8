// Trims the front of the log for retention and DeleteRecords. The new log start is made durable
// before any segment is removed. So after a crash, a missing segment indicates corruption unless it
// was below the log start.
#include <algorithm>

#include "broker/catalog/probes.h"
#include "broker/log/own_fiber.h"
#include "broker/log/partition_log.h"
#include "broker/log/trace_points.h"

namespace faultline {

Result<> PartitionLog::delete_records_before(std::int64_t offset, std::int64_t high_watermark) {
  TRY(check_open());
  if (offset > std::min(high_watermark, written_end_)) {
    return Error(Errc::invalid_argument,
                 "offset " + std::to_string(offset) + " is above the high watermark");
  }
  if (offset <= log_start_) return {};
  if (offset > durable_end_) TRY(flush());
  return on_own_fiber(tasks_, "log.deletion",
                      [this, offset] { return delete_durable_before(offset); });
}

Result<> PartitionLog::delete_durable_before(std::int64_t offset) {
  const Mutex::Guard guard = TRY(segments_.lock());
  if (offset > durable_end_) return Error(Errc::invalid_argument, "the log was cut meanwhile");
  TRY(raise_log_start(offset));
  // The records now count as deleted. If a file cannot be removed, retention removes it later.
  if (const Result<std::uint32_t> removed = segments_.remove_below(log_start_, deleted_);
      !removed) {
    context_.trace.emit(trace_log_remove_failed,
                        {{"log", directory_}, {"cause", to_string(removed.error().code)}});
  }
  return {};
}

Result<> PartitionLog::raise_log_start(std::int64_t offset) {
  if (offset <= log_start_) return {};
  TRY(save_checkpoint(Closing::no, offset));
  reachable(probes::log_start_raised);
  epochs_.drop_before(log_start_);
  producers_.transactions().drop_before(log_start_);
  count_producers();
  emit_event(context_.trace, LogStartRaised{directory_, log_start_});
  tell_progress();
  return {};
}

void PartitionLog::expire_producers(Duration age) {
  const std::size_t before = producers_.entries().size();
  producers_.expire(context_.clock.now(), age);
  count_producers();
  if (producers_.entries().size() < before)
    emit_event(context_.trace, ProducersExpired{directory_, age / 1ms});
}

Result<std::uint32_t> PartitionLog::apply_retention(std::int64_t high_watermark) {
  TRY(check_open());
  // Only durable segments are removed. With flush.messages above 1 the next sync may be far away,
  // so closed segments are synced now, and so is an active one that has expired.
  if (!config_.group_commit() && log_end_ > durable_end_) {
    const Segment& active = *segments_.active();
    if (active.base_offset > durable_end_ || retention_.too_old(active)) TRY(flush());
  }
  return on_own_fiber(tasks_, "log.retention",
                      [this, high_watermark] { return retire_segments(high_watermark); });
}

Result<std::uint32_t> PartitionLog::retire_segments(std::int64_t high_watermark) {
  const Mutex::Guard guard = TRY(segments_.lock());

  const Segment& active = *segments_.active();
  const bool at_rest =
      log_end_ == durable_end_ && log_end_ <= high_watermark && !cut_to_.has_value();
  // A full disk accepts no new batch, so no append will close the active segment. Close it here if
  // all of its records may be deleted.
  const bool keeps_nothing =
      log_start_ == log_end_ || (config_.deletes && config_.retention_bytes == 0);
  const bool wastes_needed_space = keeps_nothing && context_.disk_budget().full;
  const bool may_roll = active.written_bytes != 0 && at_rest;
  if (may_roll && (wastes_needed_space || retention_.too_old(active))) segments_.roll(log_end_);

  const std::int64_t start =
      retention_.new_log_start(segments_, log_start_, std::min(high_watermark, durable_end_));
  if (start > log_start_) {
    std::uint64_t bytes_left = 0;
    for (const SegmentPtr& segment : segments_.all())
      bytes_left += segment->base_offset >= start ? segment->assigned_bytes : 0;
    emit_event(context_.trace,
               RetentionDecided{.directory = directory_,
                                .log_start = start,
                                .segment_start = segments_.holding(start)->base_offset,
                                .bytes_left = static_cast<std::int64_t>(bytes_left)});
    TRY(raise_log_start(start));
  }

  return segments_.remove_below(log_start_, deleted_);
}

}  // namespace faultline
