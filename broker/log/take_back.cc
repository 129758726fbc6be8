// Rolls back ("takes back") appends when the disk is full.
//
// The log immediately fails the appends and frees their offsets. Then it removes the later
// segments, newest first, and truncates the last remaining segment. It syncs these changes before
// it writes again. Otherwise, after a power cut, discarded bytes could reappear after the new
// batches.
//
// Other logs share the disk, so even the truncation can fail for lack of space. The log retries
// until the write timeout expires, and refuses appends meanwhile.
#include <algorithm>

#include "base/check.h"
#include "broker/catalog/bugs.h"
#include "broker/log/partition_log.h"
#include "broker/log/trace_points.h"

namespace faultline {

namespace {
constexpr Duration retry_pause = 50ms;
}  // namespace

// Forgets every append from `end` on. Returns the producers whose state must be read back from the
// log. The list is empty if nothing durable is taken back.
std::vector<replication::ProducerId> PartitionLog::forget_from(std::int64_t end, Errc why) {
  queue_.clear();
  taken_back_.add(end, why);
  log_end_ = end;
  written_end_ = std::min(written_end_, end);
  durable_end_ = std::min(durable_end_, end);
  shared_end_ = std::min(shared_end_, end);
  acknowledged_end_ = std::min(acknowledged_end_, end);
  tail_.truncate_from(end);
  epochs_.clamp_to(end);
  for (const SegmentPtr& segment : segments_.all())
    segment->assigned_bytes = segment->written_bytes;
  return producers_.take_back(end);
}

// Fails all appends from `end` on, and starts a fiber to remove them from the files.
// Requires: `cause` is no_space.
void PartitionLog::take_back(std::int64_t end, const Error& cause) {
  context_.trace.emit(trace_log_no_space,
                      {{"log", directory_}, {"kept", end}, {"log_end", log_end_}});
  emit_event(context_.trace, CutOrdered{directory_, end, CutOrdered::failed_write});
  batches_taken_back_ = producers_.numbered_from(end);
  // Only appends that are not durable are taken back here, so the earlier producer state is still
  // known.
  ENSURE(forget_from(end, Errc::no_space).empty());
  no_space_ = Error(Errc::no_space, directory_, cause.injected);
  cut_to_ = std::min(cut_to_.value_or(end), end);
  tell_progress();
  batches_taken_back_ = {};

  if (cutter_runs_) return;
  cutter_runs_ = true;
  tasks_.spawn("log.cutter", [this] { cut_until_done(); });
}

/// Truncates the files to `cut_to_`, retrying while the disk is full. Fences the log on a timeout
/// or another disk error.
void PartitionLog::cut_until_done() {
  const Time give_up = timeout().deadline();
  while (cut_to_.has_value() && !fence_.has_value()) {
    const Result<> done = cut_once();
    if (done.has_value() || done.error() == Errc::cancelled) break;
    if (!(done.error() == Errc::no_space) || context_.clock.now() >= give_up) {
      fence(done.error());
    } else if (!sleep_until(after(context_.clock.now(), retry_pause))) {
      break;
    }
  }

  cutter_runs_ = false;
  written_progress_.notify_all();
  if (must_flush()) start_flusher();
}

Result<> PartitionLog::cut_once() {
  const Mutex::Guard writing = TRY(write_lock_.lock());
  const Mutex::Guard syncing = TRY(sync_lock_.lock());
  // truncate_to() or start_over_at() may have truncated the files in the meantime.
  if (!cut_to_.has_value()) return {};
  // Known bug: the end offset moves back, but the bytes stay in the file.
  if (bug(bugs::kafka_7866)) {
    segments_.active()->next_offset = *std::exchange(cut_to_, std::nullopt);
    return {};
  }

  TRY(cut_files(*cut_to_, EraseCause::failed_write));
  if (const Result<> synced = segments_.sync_all(); !synced) {
    // After a failed sync, data that was never durable cannot be trusted and must not stay in the
    // log.
    if (*cut_to_ > durable_end_) sync_failed(synced.error());
    return synced;
  }
  cut_to_.reset();
  return {};
}

// Requires: write_lock_ and sync_lock_ are held; forget_from(end) was called; `end` is the start of
// a batch, the log start or the log end.
Result<> PartitionLog::cut_files(std::int64_t end, EraseCause cause) {
  if (TRY(segments_.cut(end, cause))) return {};
  // The remaining batches are below the log start, so a new batch could not follow them without a
  // gap.
  return drop_segments(EraseCause::log_start);
}

// Requires: the log is empty, though its files may have batches below the log start.
Result<> PartitionLog::drop_segments(EraseCause cause) {
  TRY(segments_.remove_files(cause));
  begin_segment(log_start_);
  return {};
}

}  // namespace faultline
