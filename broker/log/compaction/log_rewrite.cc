#include "broker/log/compaction/log_rewrite.h"

#include <algorithm>
#include <utility>

#include "broker/log/own_fiber.h"

namespace faultline {
namespace {

/// Forgets each aborted transaction that ended in `segment`, unless its marker is in the sorted
/// list `abort_markers`.
void forget_emptied_transactions(PartitionLog& log, const Segment& segment,
                                 const std::vector<std::int64_t>& abort_markers) {
  for (const replication::EndedTransaction& ended :
       log.producers().transactions().ended_below(segment.next_offset)) {
    const std::int64_t marker = ended.marker_offset;
    if (marker >= segment.base_offset && !std::ranges::binary_search(abort_markers, marker))
      log.forget_aborted(ended.producer_id, marker);
  }
}

}  // namespace

Result<> LogRewrite::run(PartitionLog& log, std::size_t write_bytes, const Work& work) {
  const Mutex::Guard alone = TRY(log.rewrite_lock_.lock());
  LogRewrite rewrite(log, write_bytes);
  Result<> done = work(rewrite);
  if (done || done.error() == Errc::cancelled) return done;
  // The disk may be full. If a file cannot be removed now, it is removed when the log is next
  // rewritten or opened.
  static_cast<void>(LogRewrite(log, write_bytes).locked([](PartitionLog& same) {
    return same.remove_replaced_files();
  }));
  return done;
}

Result<> LogRewrite::check(const PartitionLog& log, std::uint64_t times_started_over) {
  TRY(log.check_open());
  if (log.times_started_over() != times_started_over)
    return Error(Errc::closed, log.directory() + " has started over");
  return {};
}

// Runs `change` with the segments locked. Every change to a file name runs on one of the log's
// fibers, and the log waits for that fiber before it releases its directory. The fiber outlives a
// cancelled caller, so `change` must own all data that it uses.
Result<> LogRewrite::locked(std::function<Result<>(PartitionLog&)> change) {
  TRY(check());
  return on_own_fiber(
      log_.tasks_, "log.rewrite",
      [log = &log_, times = times_started_over_, change = std::move(change)]() -> Result<> {
        const Mutex::Guard segments_stay = TRY(log->segments_.lock());
        TRY(check(*log, times));
        Result<> changed = change(*log);
        if (!changed && changed.error() == Errc::timed_out) log->fence(changed.error());
        return changed;
      });
}

Result<> LogRewrite::begin(std::int64_t end, std::int64_t dirty_from) {
  return locked([end, dirty_from, ticket = log_.ticket_up_to(end)](PartitionLog& log) -> Result<> {
    if (log.durable_end() < end) TRY(log.flush());
    if (log.failure_of(ticket) || log.durable_end() < end)
      return Error(Errc::closed, log.directory() + " was cut");
    // Write a checkpoint first. Recovery must not mistake a rewritten segment for a tail that may
    // be truncated, and must not need the segment's batches to rebuild the producer state.
    TRY(log.write_checkpoint());
    log.compaction_.reach = std::max(log.compaction_.reach, end);
    log.compaction_.clean_end = std::min(log.compaction_.clean_end, dirty_from);
    TRY(log.remove_replaced_files());
    return log.checkpoints_.save(log.compaction_);
  });
}

Result<> LogRewrite::begin_draft(std::int64_t base_offset) {
  const SegmentPtr segment = log_.segments_.make_draft(base_offset);
  // The pointer is shared with the fiber that opens the file.
  const auto file = std::make_shared<std::unique_ptr<File>>();
  TRY(locked([file, segment](PartitionLog& log) -> Result<> {
    *file =
        TRY(log.context_.disk.open(segment->path, OpenMode::create_new, log.timeout().deadline()));
    return {};
  }));
  draft_.emplace(segment, std::move(*file), log_.timeout(), write_bytes_);
  return {};
}

Result<> LogRewrite::add(const protocol::BatchView& batch) {
  if (!draft_) TRY(begin_draft(batch.base_offset()));
  return draft_->add(batch);
}

Result<> LogRewrite::install(bool purges) {
  TRY(draft_->finish());
  TRY(locked([purges, segment = draft_->segment(),
              abort_markers = draft_->abort_markers()](PartitionLog& log) -> Result<> {
    if (segment->next_offset <= log.log_start())
      return Error(Errc::closed, log.directory() + " was trimmed");
    const std::vector<SegmentPtr> replaced = TRY(log.segments_.install(segment, log.log_start()));
    log.tail_.drop_below(segment->next_offset);
    if (purges) ++log.times_purged_;
    forget_emptied_transactions(log, *segment, abort_markers);
    for (const SegmentPtr& old : replaced)
      TRY(log.segments_.remove_files_of(*old, EraseCause::compaction));
    segment->plan_summary(segment->next_offset);
    log.start_summarizer();
    return {};
  }));
  draft_.reset();
  return {};
}

Result<> LogRewrite::finish(std::int64_t clean_end, std::int64_t last_horizon_ms) {
  return locked([clean_end, last_horizon_ms](PartitionLog& log) {
    log.compaction_.clean_end = clean_end;
    log.compaction_.last_horizon_ms = last_horizon_ms;
    return log.checkpoints_.save(log.compaction_);
  });
}

}  // namespace faultline
