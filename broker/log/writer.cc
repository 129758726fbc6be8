// The writer is a fiber that writes the queued batches to the active segment, as many as possible
// in one call. It runs while batches are queued. A log has only one writer, so batches reach the
// file in offset order.
#include "broker/catalog/probes.h"
#include "broker/log/partition_log.h"

namespace faultline {

namespace {
// A gathered write takes at most 1024 pieces (IOV_MAX). The bytes are limited so that the first
// appends of a group do not wait for long.
constexpr std::size_t group_batches_max = 512;
constexpr std::size_t group_bytes_max = 8 << 20;
}  // namespace

void PartitionLog::start_writer() {
  if (writer_runs_ || queue_.empty()) return;
  writer_runs_ = true;
  tasks_.spawn("log.writer", [this] { write_queued(); });
}

void PartitionLog::write_queued() {
  while (!queue_.empty()) {
    const Result<Mutex::Guard> guard = write_lock_.lock();
    if (!guard) break;  // The fiber was cancelled because the log is shutting down.
    if (queue_.empty() || cut_to_.has_value()) break;
    std::vector<Queued> group = next_group();
    if (const Result<> written = write_group(group); !written && written.error() == Errc::cancelled)
      break;
  }
  writer_runs_ = false;
}

std::vector<PartitionLog::Queued> PartitionLog::next_group() {
  std::vector<Queued> group;
  std::size_t bytes = 0;
  while (!queue_.empty() && group.size() < group_batches_max) {
    const Queued& next = queue_.front();
    if (!group.empty() &&
        (next.segment != group.front().segment || bytes + next.header.bytes > group_bytes_max))
      break;
    bytes += next.header.bytes;
    group.push_back(std::move(queue_.front()));
    queue_.pop_front();
  }
  return group;
}

// Writes `group` to its segment. On an error the appends have already been failed, so the caller
// need not fail them.
Result<> PartitionLog::write_group(std::vector<Queued>& group) {
  const SegmentPtr segment = group.front().segment;
  std::vector<Slice> pieces;
  pieces.reserve(group.size());
  for (const Queued& queued : group) pieces.push_back(queued.batch);

  const auto write = [&]() -> Result<> {
    // The epoch file is saved before the first batch of an epoch is written. A batch's checksum
    // does not cover its epoch, so recovery trusts the epoch only if the epoch file agrees.
    TRY(save_epochs());
    // The log start is saved before the log's first batch is written.
    const bool is_first = segment == segments_.first() && segment->written_bytes == 0;
    if (is_first && !checkpoints_.contents().log) TRY(save_checkpoint(Closing::no));
    return segments_.write(*segment, pieces);
  };
  Result<> written = write();

  // The flusher may have fenced the log or found the disk full in the meantime. In that case these
  // appends have failed.
  if (fence_.has_value()) return *fence_;
  if (cut_to_.has_value()) return *no_space_;
  if (!written) {
    if (written.error() == Errc::no_space) {
      reachable(probes::write_taken_back);
      take_back(written_end_, written.error());
    } else if (!(written.error() == Errc::cancelled)) {
      fence(written.error());
    }
    return written;
  }

  for (const Queued& queued : group) {
    segment->add(queued.header);
    bytes_since_checkpoint_ += queued.header.bytes;
  }
  written_end_ = segment->next_offset;

  // With flush.messages above 1 there may be no sync for a long time. The checkpoint limits what
  // the log has to remember until then.
  if (must_flush() || must_checkpoint()) start_flusher();
  if (written_listener_) written_listener_();
  if (config_.group_commit()) {
    written_progress_.notify_all();
  } else {
    tell_progress();
  }
  return {};
}

}  // namespace faultline
