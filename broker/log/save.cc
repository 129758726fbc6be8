// Decides which state of the log is saved in its checkpoint files, and when.
#include <algorithm>

#include "broker/log/own_fiber.h"
#include "broker/log/partition_log.h"

namespace faultline {

Result<> PartitionLog::write_checkpoint() {
  TRY(check_open());
  return save_checkpoint(Closing::no);
}

// The save runs on the log's own fiber, which is not cancelled with the caller. A cancelled rename
// may still take effect later, and would then rename a file that is still being written.
Result<> PartitionLog::save_checkpoint(Closing closing, std::int64_t log_start) {
  return on_own_fiber(tasks_, "log.saver",
                      [this, closing, log_start] { return save_files(closing, log_start); });
}

// The recovery point is read under the lock, because truncate_to() lowers it, and an older, higher
// value must not be written afterwards.
Result<> PartitionLog::save_files(Closing closing, std::int64_t log_start) {
  const Mutex::Guard guard = TRY(checkpoints_.lock());
  // Save the epochs first. Recovery trusts the epochs of batches below the recovery point only if
  // the epoch file has them too.
  TRY(checkpoints_.save(epochs_));

  // Save the producer state at the durable end, because later batches may still be rolled back.
  // Skip this step while the log is being truncated below the durable end, or while the producer
  // state is incomplete.
  if (promised_max_ >= durable_end_ && !reading_back_producers_) {
    const std::int64_t end_min = plan_summaries(durable_end_);
    TRY(checkpoints_.save(ProducerCheckpoint{durable_end_, producers_.entries_at(durable_end_),
                                             producers_.transactions().ended_below(durable_end_)},
                          end_min));
  }

  const bool closed = closing == Closing::yes;  // A closing log has synced all of its data.
  TRY(checkpoints_.save(LogCheckpoint{
      std::max(log_start, log_start_), std::min(durable_end_, promised_max_),
      std::min(noted_high_watermark(), promised_max_), closed, page_cache_ && !closed}));
  // Update the log start under the lock, so that the next save does not write the old value again.
  log_start_ = std::max(log_start_, log_start);
  start_summarizer();
  return {};
}

Result<> PartitionLog::save_epochs() {
  if (epochs_.entries() == checkpoints_.contents().epochs) return {};
  const Mutex::Guard guard = TRY(checkpoints_.lock());
  return checkpoints_.save(epochs_);
}

Result<> PartitionLog::note_page_cache(bool used) {
  const std::optional<LogCheckpoint>& saved = checkpoints_.contents().log;
  if (saved && page_cache_ == used && saved->page_cache == used) return {};
  page_cache_ = used;
  return save_checkpoint(Closing::no);
}

}  // namespace faultline
