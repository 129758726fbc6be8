// LogSegments: holds the segments of one log in offset order, and performs all operations on their
// files.
//
// There is always at least one segment. Only the last segment, the active segment, grows. The
// others are closed, which means that they are complete and will soon be synced. A closed segment
// can be read at any time and repaired in place. It can be removed from the front of the log, or
// from the end when the log is truncated.
//
// Code that removes segments or changes closed segments holds lock(): retention, record deletion,
// truncation, repair and rewrites. Reads take no lock. They share ownership of the segment, whose
// file stays open after its removal.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/log/config.h"
#include "broker/log/context.h"
#include "broker/log/segment/deleted_files.h"
#include "broker/log/segment/segment.h"
#include "runtime/sync.h"

namespace faultline {

using SegmentPtr = std::shared_ptr<Segment>;  // Reads in progress share ownership of a segment.

/// A range of the log in which a read has found no bytes, or bytes that differ from what was
/// written.
struct LogDamage {
  std::int64_t begin = 0;   // The start of the range, which is a batch boundary or the log start.
  std::int64_t met_at = 0;  // The damage is at this offset or soon after it.
  std::int64_t end = 0;     // The end of the range, which is a batch boundary or the log end.
  std::size_t bytes = 0;    // An upper bound on the total size of the batches in the range.
  /// A disk read failed somewhere in the range, or the index of the range is lost too. Such damage
  /// cannot be repaired in place.
  bool unreadable = false;
};

class LogSegments {
 public:
  /// `config` is the log's configuration, reflects later changes, and outlives this object.
  /// Requires: at least one segment.
  LogSegments(const LogContext& context, const std::string& directory, const LogConfig& config,
              std::vector<SegmentPtr> segments);

  const std::vector<SegmentPtr>& all() const { return segments_; }
  const SegmentPtr& first() const { return segments_.front(); }
  const SegmentPtr& active() const { return segments_.back(); }
  /// Returns the segment that holds or will hold `offset`. Requires: `offset` is not below the
  /// first segment.
  SegmentPtr holding(std::int64_t offset) const;
  bool contains(const SegmentPtr& segment) const;
  /// Returns whether no segment has a written or pending batch.
  bool empty() const { return segments_.size() == 1 && segments_.back()->assigned_bytes == 0; }
  /// Returns the size of all batches, written or pending.
  std::uint64_t size_bytes() const;
  /// Estimates the number of bytes between two offsets from the sparse index. The result is never
  /// 0. Requires: offset < end.
  std::uint64_t bytes_between(std::int64_t offset, std::int64_t end) const;

  Result<Mutex::Guard> lock() { return lock_.lock(); }

  // --- growing ---

  /// Whether the batch has to begin a new segment: the active one is full, or old.
  bool must_roll(const BatchHeader& header) const;
  /// Closes the active segment and begins another one, which has no file until something is
  /// written.
  void roll(std::int64_t base_offset);
  /// Replaces all segments with one new segment. Requires: empty(), or the files are gone.
  void begin_at(std::int64_t base_offset);

  // --- files; all suspend, with the errors of the disk ---

  /// Writes batches after the bytes already written. On success, the caller must call
  /// Segment::add().
  Result<> write(Segment& segment, std::span<const Slice> batches);
  /// Returns the segments with written batches that are not synced, oldest first.
  std::vector<SegmentPtr> unsynced() const;
  /// Syncs the segment's directory entry and all bytes written before this call.
  Result<> sync(Segment& segment);
  /// Syncs all segments and their directory.
  Result<> sync_all();
  /// Truncates the files so that the log ends at `end`. The change is not durable until sync_all().
  /// Requires: lock() is held or `end` is in the active segment; there are no concurrent writes;
  /// `end` is a batch's start, the log start or the log end.
  /// Returns: false if the files now end before `end`. This happens when the log start is inside a
  /// removed batch, so that all remaining batches are below the log start.
  Result<bool> cut(std::int64_t end, EraseCause cause);
  /// Removes all files, newest first, durably. Requires: begin_at() follows.
  Result<> remove_files(EraseCause cause);
  /// Removes the segments that end at or below `log_start`; their files are renamed now and go to
  /// `deleted`. Requires: lock() is held.
  /// Returns: how many were removed.
  Result<std::uint32_t> remove_below(std::int64_t log_start, DeletedFiles& deleted);
  /// Closes the file of a segment that will not be written to soon: there can be thousands of
  /// closed segments.
  void close_file(const SegmentPtr& segment);

  // --- rewriting (replace_segments.cc) ---
  // The functions that return a `Result` suspend, and require that lock() is held.

  /// Creates an empty segment of a new generation, with the path of its temporary file. The segment
  /// is not part of the log.
  SegmentPtr make_draft(std::int64_t base_offset);
  /// Durably renames the synced file of `draft` to its final name. The draft replaces the closed
  /// segments that it covers.
  /// Returns: the replaced segments, whose files still exist.
  Result<std::vector<SegmentPtr>> install(const SegmentPtr& draft, std::int64_t log_start);
  /// Returns how often install() has replaced segments. Data read from a replaced segment is read
  /// again.
  std::uint64_t times_replaced() const { return times_replaced_; }
  /// Removes a file. A missing file is not an error.
  Result<> remove_file(const std::string& path, EraseCause cause);
  /// Removes a segment's summary and its file, if they exist.
  Result<> remove_files_of(Segment& segment, EraseCause cause);
  /// Durably removes the unused files left by rewrites up to offset `end`. These are files that a
  /// rewrite created or replaced.
  Result<> remove_replaced_files(std::int64_t end);

  // --- damage ---

  /// Removes and returns the next damage report above `log_start`. A read that finds the same
  /// damage again reports it again.
  std::optional<LogDamage> take_damage(std::int64_t log_start);
  bool has_damage() const;

  /// Returns a description of the first violated invariant, if any. Requires: no truncation is in
  /// progress.
  std::optional<std::string> check_invariants(std::int64_t log_start, std::int64_t durable_end,
                                              std::int64_t written_end) const;

 private:
  DiskTimeout timeout() const { return {context_.clock, config_.io_timeout()}; }
  Eraser eraser() const { return context_.eraser(timeout().deadline()); }
  SegmentPtr make(std::int64_t base_offset) const;

  // These members never change.
  const LogContext context_;
  const std::string directory_;
  const LogConfig& config_;
  // These members are stored on disk, except for the end of the active segment.
  std::vector<SegmentPtr> segments_;  // The list is sorted by base offset, and is never empty.
  // These members change, and exist only in memory.
  std::int64_t generation_ = 0;  // The newest generation.
  std::uint64_t times_replaced_ = 0;
  Mutex lock_;
};

}  // namespace faultline
