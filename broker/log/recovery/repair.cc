// Repair: damaged batches are written again, in place, from another replica's copy
// (repair_location.h).
//
// A failed write or sync of a repair fences the log as usual, because one that has timed out could
// still land when other batches lie there.
#include <algorithm>

#include "broker/log/own_fiber.h"
#include "broker/log/partition_log.h"
#include "broker/log/recovery/repair_location.h"
#include "broker/log/trace_points.h"

namespace faultline {

Result<bool> PartitionLog::repair(const Slice& batches) {
  TRY(check_open());
  return on_own_fiber(tasks_, "log.mender", [this, batches]() -> Result<bool> {
    const Mutex::Guard trimming = TRY(segments_.lock());
    const Mutex::Guard writing = TRY(write_lock_.lock());
    const Mutex::Guard syncing = TRY(sync_lock_.lock());
    TRY(check_open());
    if (cut_to_.has_value()) return *no_space_;
    return repair_locked(batches);
  });
}

Result<> PartitionLog::save_unrepaired(UnrepairedRanges ranges) {
  TRY(check_open());
  return on_own_fiber(tasks_, "log.unrepaired", [this, ranges = std::move(ranges)]() -> Result<> {
    const Mutex::Guard saving = TRY(checkpoints_.lock());
    return checkpoints_.save(ranges);
  });
}

UnrepairedRanges PartitionLog::read_unrepaired() {
  const Result<std::optional<Slice>> file =
      read_log_file(context_.disk, timeout(), directory_ + "/" + std::string(unrepaired_file));
  const Result<UnrepairedRanges> ranges = decode_unrepaired(file && *file ? **file : Slice());
  return ranges ? *ranges : UnrepairedRanges{{log_start_, log_end_}};
}

// Requires: segments_.lock(), write_lock_ and sync_lock_ are held, so that the batches stay where
// they are.
Result<bool> PartitionLog::repair_locked(const Slice& batches) {
  const Result<BatchHeader> first = read_batch_header(batches);
  const std::int64_t begin = std::max(first ? first->base_offset : 0, log_start_);
  const Segment::IndexUse use = TRY(segments_.holding(begin)->use_index(context_.disk, timeout()));
  const RepairLocation location =
      TRY(repair_location(batches, segments_, epochs_, written_end_, directory_));
  Segment& segment = *location.segment;
  const std::shared_ptr<File> readable = TRY(segment.file(context_.disk, timeout()));
  // Read first, because a partial write to an unreadable sector would fail and fence the log.
  const Slice old = TRY(readable->read_at(location.position, batches.size(), timeout().deadline()));
  if (std::ranges::equal(old.bytes(), batches.bytes())) return false;

  // If the damage existed when the headers were last walked, the index and the summary have it too.
  if (misleads_index(old, batches)) {
    segment.doubt_index();
    TRY(segment.remove_summary(context_.eraser(timeout().deadline())));
    TRY(context_.disk.sync_dir(directory_, timeout().deadline()));
  }

  const std::shared_ptr<File> file = TRY(segment.writable_file(context_.disk, timeout()));
  const Result<> written =
      file->write_at(location.position, std::span<const Slice>(&batches, 1), timeout().deadline());
  if (!written) {
    // A write that failed for lack of space has no later effect. After other failures the write may
    // still take effect later, when other batches may be at that position.
    const bool is_over = written.error() == Errc::no_space || written.error() == Errc::cancelled;
    if (!is_over) fence(written.error());
    return written.error();
  }

  if (const Result<> synced = file->sync(timeout().deadline()); !synced) {
    sync_failed(synced.error());  // The failed sync also covered new batches in this file.
    return synced.error();
  }

  context_.trace.emit(trace_log_repaired,
                      {{"log", directory_}, {"offset", location.begin}, {"bytes", batches.size()}});
  // Concurrent reads may have reported the same damage again, so discard their reports.
  segment.suspects.erase(segment.suspects.lower_bound(location.begin),
                         segment.suspects.lower_bound(location.end));
  // The index stays unchanged if the segment has further damage.
  if (segment.is_index_in_doubt()) static_cast<void>(segment.index_again(context_.disk, timeout()));
  segments_.close_file(location.segment);
  return true;
}

Result<std::int64_t> PartitionLog::scrub(std::int64_t offset, std::size_t bytes) {
  offset = std::max(offset, log_start_);
  if (offset >= durable_end_) return offset;
  const SegmentPtr segment = segments_.holding(offset);
  const Result<ReadResult> found =
      read(offset, {.upper_bound = durable_end_, .max_bytes = bytes, .from_disk = true});
  segments_.close_file(segment);
  if (found.has_value()) return found->next_offset;
  // These errors mean that data is corrupt, a sector is unreadable, or retention has just removed
  // the segment. Later batches may still be intact.
  const Error& why = found.error();
  if (why == Errc::corrupt || why == Errc::io_error || why == Errc::not_found ||
      why == Errc::invalid_argument)
    return offset < segment->next_offset ? segment->run_of(offset).next_offset : offset;
  return why;
}

}  // namespace faultline
