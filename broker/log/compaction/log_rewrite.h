// LogRewrite: replaces a log's closed segments with new ones, while the log accepts appends and
// serves reads. It is used by compaction (compactor.h) and by the repair of a compacted log. A log
// has one rewrite at a time.
//
//   begin()      the log is durable up to the end of the rewrite, and will not be truncated below
//                it
//   add() ...    batches go to a temporary file; no lock of the log is held
//   install()    sync, rename, sync of the directory; only then the log reads the new file and
//                removes the old ones
//   finish()     the checkpoint says how far the log is clean
//
// The old files and the new file are both valid, so a failed step or a power loss is safe at any
// point (segment_name.h). Only a timeout fences the log, because the call may still take effect
// later, when the file name refers to another file.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "broker/log/compaction/segment_draft.h"
#include "broker/log/partition_log.h"

namespace faultline {

/// All functions suspend. They fail with `closed` if the log was closed or truncated in the
/// meantime, and they pass on disk errors.
class LogRewrite {
 public:
  using Work = std::function<Result<>(LogRewrite&)>;
  /// Calls `work` once no other rewrite of the log is running. If `work` fails, removes the files
  /// that it has left.
  static Result<> run(PartitionLog& log, std::size_t write_bytes, const Work& work);

  /// Requires: a segment begins at `end`, which is at most the last stable offset. The log counts
  /// as dirty from `dirty_from` on.
  Result<> begin(std::int64_t end, std::int64_t dirty_from = INT64_MAX);
  /// Requires: the first batch of a new segment begins where an old segment does, or holds the log
  /// start.
  Result<> add(const protocol::BatchView& batch);
  /// PartitionLog::times_purged() explains `purges`.
  /// Requires: batches were added up to the end of an old segment.
  Result<> install(bool purges);
  Result<> finish(std::int64_t clean_end, std::int64_t last_horizon_ms);

  /// Checks that the rewrite can continue. Does not suspend.
  Result<> check() const { return check(log_, times_started_over_); }
  /// Returns the segment with the batches that were added but not yet installed, or nullptr if
  /// there are none. Does not suspend.
  const Segment* draft() const { return draft_ ? draft_->segment().get() : nullptr; }

 private:
  LogRewrite(PartitionLog& log, std::size_t write_bytes)
      : log_(log), write_bytes_(write_bytes), times_started_over_(log.times_started_over()) {}

  static Result<> check(const PartitionLog& log, std::uint64_t times_started_over);
  Result<> locked(std::function<Result<>(PartitionLog&)> change);
  Result<> begin_draft(std::int64_t base_offset);

  // These members never change.
  PartitionLog& log_;
  const std::size_t write_bytes_;
  const std::uint64_t times_started_over_;
  // These members change, and exist only in memory.
  std::optional<SegmentDraft> draft_;
};

}  // namespace faultline
