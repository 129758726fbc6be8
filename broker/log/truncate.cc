// Truncates the log on request. A follower discards either the records that its leader does not
// have, or the whole log.
//
// The steps are the same as in take_back.cc, but the checkpoints are lowered first, so that they
// never point past the end of the log.
#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/catalog/probes.h"
#include "broker/log/own_fiber.h"
#include "broker/log/partition_log.h"
#include "broker/log/segment/batch_walker.h"
#include "broker/log/trace_points.h"

namespace faultline {

Result<> PartitionLog::truncate_to(std::int64_t offset) {
  TRY(check_open());
  return on_own_fiber(tasks_, "log.truncation", [this, offset] { return truncate(offset); });
}

Result<> PartitionLog::truncate(std::int64_t offset) {
  const Mutex::Guard trimming = TRY(segments_.lock());
  const Mutex::Guard writing = TRY(write_lock_.lock());
  const Mutex::Guard syncing = TRY(sync_lock_.lock());
  TRY(check_open());

  // Check only now, because the log start may have risen during the wait for the locks.
  if (offset < log_start_) return Error(Errc::invalid_argument, "below the log start");
  if (offset < compaction_.reach)
    return Error(Errc::invalid_argument, "the log is compacted beyond it");
  if (offset >= log_end_) {
    // Drop the epochs in which this replica led but wrote nothing.
    epochs_.truncate_from(log_end_);
    return {};
  }

  const std::uint64_t generation = taken_back_.generation();
  Result<> cut = truncate_locked(offset);
  // If the disk was full before any append was dropped, the log is unchanged and need not be
  // fenced.
  if (!cut && cut.error() == Errc::no_space && generation == taken_back_.generation()) return cut;
  if (!cut && !(cut.error() == Errc::cancelled)) {
    fence(cut.error());
    return *fence_;
  }

  context_.trace.emit(trace_log_truncated, {{"log", directory_}, {"log_end", log_end_}});
  tell_progress();
  return cut;
}

Result<> PartitionLog::truncate_locked(std::int64_t offset) {
  reachable(probes::log_truncated);
  offset = std::min(offset, written_end_);  // Queued batches are always dropped.
  const SegmentPtr last = segments_.holding(offset);
  if (offset < last->next_offset) {
    const Segment::Location location = TRY(last->find(context_.disk, timeout(), offset));
    // A batch that begins below `offset` is dropped whole. A damaged header can claim offsets that
    // the batch does not have, and the cut would then drop records that the caller wants to keep.
    if (location.header.base_offset < offset) TRY(last->verify(context_.disk, timeout(), location));
    // The log may start inside this batch.
    offset = std::max(location.header.base_offset, log_start_);
  }

  TRY(promise_up_to(offset));
  const std::vector<replication::ProducerId> lost = forget_from(offset, Errc::closed);
  epochs_.truncate_from(offset);
  if (!lost.empty()) TRY(read_back_producers(lost, offset));
  high_watermark_ = std::min(high_watermark_, offset);

  TRY(cut_saved_producers(offset));
  TRY(cut_files(offset, EraseCause::leader));
  TRY(segments_.sync_all());
  cut_to_.reset();  // This truncation supersedes any that a full disk left pending.
  durable_end_ = offset;

  // An epoch that began after the cut point belonged to records that are gone.
  ENSURE(epochs_.entries().empty() || epochs_.entries().back().start_offset < offset);
  return {};
}

// Lowers the checkpoint to at most `end`. This is the first step of a truncation, so the log stays
// unchanged if the disk is too full for the checkpoint.
// Requires: the caller then calls forget_from() without suspending.
Result<> PartitionLog::promise_up_to(std::int64_t end) {
  promised_max_ = end;  // Concurrent saves must not raise the checkpoint again.
  Result<> promised;
  // A save in progress may have read the old end offset, so wait for that save to finish.
  if (const Result<Mutex::Guard> saves_are_over = checkpoints_.lock(); !saves_are_over)
    promised = saves_are_over.error();

  const std::optional<LogCheckpoint>& saved = checkpoints_.contents().log;
  const bool claims_more = !saved || saved->recovery_point > end || saved->high_watermark > end;
  if (promised && claims_more) promised = save_checkpoint(Closing::no);
  promised_max_ = INT64_MAX;
  return promised;
}

// The saved producer state must not refer to truncated batches, because recovery would trust that
// state once the log has grown back to the same length. If there is no space to save the state
// again, its file is removed.
Result<> PartitionLog::cut_saved_producers(std::int64_t end) {
  const std::optional<ProducerCheckpoint>& saved = checkpoints_.contents().producers;
  if (saved && saved->end_offset <= end) return {};
  if (save_checkpoint(Closing::no)) return {};
  return drop_saved_producers();
}

Result<> PartitionLog::drop_saved_producers() {
  const Mutex::Guard guard = TRY(checkpoints_.lock());
  return checkpoints_.remove_producers();
}

// First the checkpoint is lowered to the old log start. Then the files are removed, newest first.
// Finally the checkpoint gets the new start. A crash between these steps leaves the log marked as
// damaged, with its old start and possibly some of its old batches.
Result<> PartitionLog::start_over_at(std::int64_t offset) {
  TRY(check_open());
  return on_own_fiber(tasks_, "log.new_start", [this, offset] { return start_over(offset); });
}

Result<> PartitionLog::start_over(std::int64_t offset) {
  const Mutex::Guard trimming = TRY(segments_.lock());
  const Mutex::Guard writing = TRY(write_lock_.lock());
  const Mutex::Guard syncing = TRY(sync_lock_.lock());
  TRY(check_open());

  enum class Files : std::uint8_t { whole, half_dropped, dropped };
  Files files = Files::whole;
  bool marked = false;
  const auto begin_anew = [&]() -> Result<> {
    ++times_started_over_;
    TRY(remove_replaced_files());
    // An empty log has nothing to lose, so it needs no damage mark.
    if (log_end_ > log_start_) marked = TRY(checkpoints_.mark_damaged());
    TRY(promise_up_to(log_start_));
    files = Files::half_dropped;
    TRY(drop_everything());
    files = Files::dropped;
    return move_empty_log(offset);
  };

  reachable(probes::log_starts_over);
  Result<> started = begin_anew();
  // If the mark cannot be removed, the log is wrongly reported as damaged when it is next opened.
  // At worst, the log is then copied again.
  if (marked && (started || files == Files::whole))
    static_cast<void>(checkpoints_.remove_note(damage_file));

  const bool try_again =
      !started && started.error() == Errc::no_space && files != Files::half_dropped;
  if (!started && !try_again && !(started.error() == Errc::cancelled)) {
    fence(started.error());
    return *fence_;
  }

  if (started) {
    ENSURE(producers_.entries().empty());
    ENSURE(epochs_.entries().empty());
    emit_event(context_.trace, LogStartRaised{directory_, log_start_});
  }
  tell_progress();
  return started;
}

Result<> PartitionLog::drop_everything() {
  forget_from(log_start_, Errc::closed);
  durable_end_ = written_end_ = log_start_;
  shared_end_ = acknowledged_end_ = 0;
  epochs_ = {};
  producers_ = {};
  high_watermark_ = 0;

  const std::optional<ProducerCheckpoint>& saved = checkpoints_.contents().producers;
  if (!saved || !saved->entries.empty() || !saved->ended.empty()) TRY(drop_saved_producers());
  TRY(drop_segments(EraseCause::leader));
  cut_to_.reset();
  return forget_compaction();
}

// Recovery would prefer a stray file to the segments that are written after the log has started
// over.
Result<> PartitionLog::remove_replaced_files() {
  return compaction_.reach == 0 ? Result<>() : segments_.remove_replaced_files(compaction_.reach);
}

Result<> PartitionLog::forget_compaction() {
  if (std::exchange(compaction_, {}).reach == 0) return {};
  TRY(segments_.remove_file(directory_ + "/" + std::string(compaction_file), EraseCause::own_file));
  return context_.disk.sync_dir(directory_, timeout().deadline());
}

/// Makes the empty log begin at `offset`. Restores the old start if the checkpoint cannot be saved.
Result<> PartitionLog::move_empty_log(std::int64_t offset) {
  const auto move = [this](std::int64_t to) {
    begin_segment(to);
    log_start_ = log_end_ = written_end_ = durable_end_ = to;
  };
  const std::int64_t before = log_start_;
  move(offset);
  const Result<> saved = save_checkpoint(Closing::no);
  if (!saved) move(before);
  return saved;
}

// Rebuilds the state of the producers in `lost` as of `end`. Normally starts from the saved state
// and replays the later batches. If the saved state is missing or newer than `end`, replays all
// batches.
// Requires: `lost` is sorted.
Result<> PartitionLog::read_back_producers(const std::vector<replication::ProducerId>& lost,
                                           std::int64_t end) {
  reachable(probes::producers_read_back);
  reading_back_producers_ = true;

  ProducerStates found;
  const Time now = context_.clock.now();
  std::int64_t from = 0;
  if (const std::optional<ProducerCheckpoint>& saved = checkpoints_.contents().producers;
      saved && saved->end_offset <= end) {
    from = saved->end_offset;
    found.restore(saved->entries, now);
  }

  for (const SegmentPtr& segment : segments_.all()) {
    if (segment->written_bytes == 0 || segment->base_offset >= end || segment->next_offset <= from)
      continue;
    const std::shared_ptr<File> file = TRY(segment->file(context_.disk, timeout()));
    const Segment::IndexUse use = TRY(segment->use_index(context_.disk, timeout()));
    const SparseIndex::Entry* start = segment->index.at_or_before(from);
    BatchWalker walker(*file, timeout(), start == nullptr ? 0 : start->position,
                       segment->written_bytes);

    for (std::int64_t reached = start == nullptr ? segment->base_offset : start->offset;
         reached < end;) {
      // Producer state must not be taken from a damaged header.
      Result<std::optional<BatchHeader>> next = walker.next(BatchWalker::Depth::checksums);
      if (next && *next && (*next)->base_offset != reached)
        next = Error(Errc::corrupt, "not the batch that was written here");
      if (!next && next.error() == Errc::corrupt)
        segment->suspects.insert(std::max(reached, log_start_));
      const std::optional<BatchHeader> header = TRY(next);
      if (!header.has_value() || header->next_offset() > end) break;

      reached = header->next_offset();
      const bool wanted = header->has_producer() && header->next_offset() > from &&
                          std::binary_search(lost.begin(), lost.end(), header->producer_id);
      if (wanted) found.appended(header->producer(), now);
      found.settle(header->next_offset());
      found.transactions().drop_before(header->next_offset());
    }
  }

  for (const replication::ProducerId id : lost) {
    const auto entry = found.entries().find(id);
    if (entry != found.entries().end()) producers_.put(id, entry->second, now);
  }
  reading_back_producers_ = false;
  return {};
}

}  // namespace faultline
