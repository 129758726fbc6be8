// The summarizer is a fiber that writes the summaries of a log's segments after each checkpoint,
// and after the log is opened. Nothing but close() waits for it, and its failures only make the
// next recovery longer.
//
// A summary ends at or below the recovery point. That of the active segment ends exactly where the
// saved producer state ends, because recovery needs the headers of all later batches.
#include <algorithm>
#include <utility>

#include "broker/log/partition_log.h"
#include "runtime/small_files.h"

namespace faultline {

// Returns how far the saved producer state must reach for these summaries.
std::int64_t PartitionLog::plan_summaries(std::int64_t end) {
  std::int64_t producers_end = 0;
  for (const SegmentPtr& segment : segments_.all()) {
    segment->plan_summary(end);
    producers_end = std::max(producers_end, segment->planned_producers_end());
  }
  return producers_end;
}

bool PartitionLog::needs_summary(const Segment& segment) const {
  const std::optional<LogCheckpoint>& saved = checkpoints_.contents().log;
  return saved && !fence_ && !context_.disk_budget().full &&
         segment.needs_summary(saved->recovery_point);
}

void PartitionLog::start_summarizer() {
  summaries_due_ = false;
  for (const SegmentPtr& segment : segments_.all()) {
    segment->release_index();
    summaries_due_ = summaries_due_ || needs_summary(*segment) || segment->must_lose_summary();
  }
  if (!summaries_due_ || summarizer_runs_ || closed_) return;
  summarizer_runs_ = true;
  tasks_.spawn("log.summarizer", [this] {
    while (std::exchange(summaries_due_, false) && save_summaries(Closing::no)) {
    }
    summarizer_runs_ = false;
  });
}

Result<> PartitionLog::save_summaries(Closing closing) {
  // The list is copied, because it may change while this fiber waits.
  for (const SegmentPtr& segment : std::vector(segments_.all())) {
    if (!needs_summary(*segment) && !segment->must_lose_summary()) continue;
    // The lock keeps out all work that changes durable batches.
    const Mutex::Guard unchanged = TRY(segments_.lock());
    if (closing == Closing::no) TRY(check_open());
    if (!segments_.contains(segment)) continue;
    if (segment->must_lose_summary())
      TRY(segment->remove_summary(context_.eraser(timeout().deadline())));
    if (!needs_summary(*segment)) continue;
    // A stop does not wait for the syncs, of which a log may need thousands.
    Result<> saved = segment->save_summary(context_.disk, timeout(), closing == Closing::no);
    if (!saved && !content_is_lost(saved.error())) return saved;
    // A bad sector cannot be overwritten, so the next attempt gets a new file.
    if (!saved) TRY(segment->remove_summary(context_.eraser(timeout().deadline())));
    segments_.close_file(segment);
    segment->release_index();
  }
  return {};
}

}  // namespace faultline
