// The flusher implements group commit. Its fiber keeps syncing as long as written batches have to
// become durable. Batches that are written during a sync wait for the next sync, so on a slower
// disk more batches share a sync.
//
// A flush covers only the data that was written *before its first sync was issued*. Segments are
// synced in order, and the name of a new file is synced after its data. The durable end advances
// only when all of these syncs have succeeded.
#include <algorithm>

#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"
#include "broker/log/own_fiber.h"
#include "broker/log/partition_log.h"
#include "broker/log/trace_points.h"

namespace faultline {

bool PartitionLog::must_flush() const {
  return written_end_ - durable_end_ >= config_.flush_messages;
}

bool PartitionLog::must_checkpoint() const {
  return bytes_since_checkpoint_ >= static_cast<std::uint64_t>(config_.checkpoint_bytes);
}

void PartitionLog::start_flusher() {
  if (flusher_runs_ || fence_.has_value() || durable_end_ == written_end_) return;
  flusher_runs_ = true;
  tasks_.spawn("log.flusher", [this] { flush_written(); });
}

void PartitionLog::flush_written() {
  Result<> flushed = flush_here();
  while (flushed.has_value() && must_flush()) flushed = flush_here();
  flusher_runs_ = false;
  if (!flushed || (!must_checkpoint() && !context_.buggify.fires("log.checkpoint_now"))) return;
  bytes_since_checkpoint_ = 0;
  // A failure only makes the next recovery longer.
  (void)save_checkpoint(Closing::no);
}

// The flush runs on the log's own fiber, because a disk reports a failed sync only once. If a
// cancelled caller missed the error, the next sync could succeed without having written anything.
Result<> PartitionLog::flush() {
  return on_own_fiber(tasks_, "log.flush", [this] { return flush_here(); });
}

Result<> PartitionLog::flush_here() {
  const Mutex::Guard guard = TRY(sync_lock_.lock());
  if (fence_.has_value()) return *fence_;
  if (cut_to_.has_value()) return *no_space_;

  const std::int64_t target = written_end_;
  if (target == durable_end_) return {};
  const std::vector<SegmentPtr> unsynced = segments_.unsynced();
  const SegmentSummary covered = unsynced.empty() ? SegmentSummary() : unsynced.back()->summary();
  for (const SegmentPtr& segment : unsynced) {
    if (const Result<> synced = segments_.sync(*segment); !synced) {
      sync_failed(synced.error());
      return synced;
    }
  }

  // Copy the listener, because it may be removed while it is suspended.
  if (const auto listener = synced_listener_) {
    if (const Result<> noted = listener(target); !noted) {
      if (noted.error() != Errc::cancelled) fence(noted.error());
      return noted;
    }
  }

  if (fence_.has_value()) return *fence_;  // The writer may have failed in the meantime.
  durable_end_ = std::min(target, written_end_);
  // Known bug: batches that were written during the sync count as synced.
  if (bug(bugs::sync_credited_with_later_writes)) durable_end_ = written_end_;
  producers_.settle(durable_end_);
  if (covered.next_offset == durable_end_ && !unsynced.empty())
    unsynced.back()->note_durable(covered);
  context_.trace.emit(trace_log_synced, {{"log", directory_}, {"durable_end", durable_end_}});
  tell_progress();
  return {};
}

// After a failed sync, the disk's content above the durable end is unknown, and the next sync may
// succeed without writing those bytes. The log never trusts them again. It truncates them if
// possible, and otherwise fences itself.
void PartitionLog::sync_failed(const Error& cause) {
  if (cause == Errc::cancelled) return;
  reachable(probes::sync_failed);
  if (cause == Errc::no_space && config_.group_commit() &&
      std::max(shared_end_, acknowledged_end_) <= durable_end_) {
    return take_back(durable_end_, cause);
  }
  // Known bug: the log continues, and trusts the next sync.
  if (bug(bugs::kafka_10778)) return tell_progress();
  fence(cause);
}

}  // namespace faultline
