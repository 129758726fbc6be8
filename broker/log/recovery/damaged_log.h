// DamagedLog works on the files of a log that cannot be opened because it is damaged. It finds the
// gaps in a segment, and rewrites the segment with replacement batches in the gaps.
//
//   inspect()    reads a segment with all checksums. A gap reaches from a bad batch to the next
//                good one
//   rewrite()   copies the good batches to a new file, fills the gaps, and renames the file over
//               the old one
//   cut()       ends the log at a gap
//
// The gaps are filled with the same batches from another replica, or with empty batches if an
// operator gives the records up. A new file needs none of the old file's sectors, so this also
// repairs an unreadable sector, and a file that is short or missing. After a crash either the old
// or the new file exists, and recovery checks it like any other file.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "broker/log/recovery/log_files.h"

namespace faultline {

/// The offsets whose batches a segment has lost. The range is empty if the bad bytes lie between
/// two consecutive batches.
struct LogGap {
  std::int64_t begin = 0;
  std::int64_t end = 0;
  std::uint64_t position = 0;  // The file position at which the bad bytes start.
  std::uint64_t bytes = 0;
  std::int32_t epoch_before = 0;  // The epoch of the batch before the gap.
  /// The epoch of the next valid batch, which may be in a later segment. If there is none, the
  /// epoch with which the log ended. It may be -1 (unknown). Only a log that has lost its epoch
  /// file needs it.
  std::int32_t epoch_after = -1;
  /// True if no valid batch follows. The log may then have extended past `end`.
  bool ends_log = false;
  /// True if the gap begins after the last offset that is known to have been written. Only the
  /// bytes that are left in the file then suggest that a batch is missing.
  bool is_past_known_end = false;
};

struct SegmentInspection {
  LogFiles::SegmentFile file;
  std::vector<LogGap> gaps;
  std::int64_t end = 0;  // The offset after the last batch or gap.
  /// The bytes from this position on are torn, or do not belong to the segment.
  std::uint64_t end_position = 0;
  std::int32_t last_epoch = -1;  // The epoch of the last valid batch.
  /// The epoch decreases between two good batches, and nothing shows which batch is right.
  bool epoch_falls = false;
  bool unreadable = false;  // Whether the disk failed to read a part of the file.

  bool is_whole() const { return gaps.empty() && !unreadable && end_position == file.bytes; }
};

/// All functions with a Result suspend, and have the errors of the disk.
class DamagedLog {
 public:
  /// Requires: no PartitionLog uses the directory while the DamagedLog exists.
  static Result<DamagedLog> open(Disk& disk, Trace& trace, DiskTimeout timeout,
                                 std::string directory, const std::optional<DurableExtent>& known);

  const LogFiles& files() const { return files_; }
  /// Returns the highest recorded high watermark, or nothing if the `DurableExtent` is lost.
  /// Records above that watermark may be committed too.
  std::optional<std::int64_t> noted_high_watermark() const;
  /// Scans the segment that holds `offset`, or that should hold it.
  Result<SegmentInspection> inspect(std::int64_t offset) const;
  /// Where the log ended before it was damaged, as far as that is known. Reads the last segment.
  Result<DurableExtent> former_extent() const;

  /// Returns an extent for a log whose DurableExtent is lost. Everything up to the last good batch
  /// in the files counts as durable and committed. Recovery then refuses an earlier bad batch,
  /// instead of cutting it off as torn together with all later batches.
  Result<DurableExtent> extent_of_files() const;

  /// A source returns one or more whole batches for a gap. The first batch holds `offset`.
  using Source = std::function<Result<Slice>(const LogGap& gap, std::int64_t offset)>;
  /// Given another replica's `batches` starting at `offset`, returns those that were originally in
  /// the gap. A batch is identified by its leader epoch and offset.
  /// Errors: not_found (none).
  Result<Slice> originals(const LogGap& gap, std::int64_t offset, const Slice& batches) const;
  /// Returns empty batches that fill the gap from `offset` on, with one batch for each leader
  /// epoch.
  Slice fillers(const LogGap& gap, std::int64_t offset) const;
  /// Asks `source` for the first batch of each gap, so that rewrite() does not copy the segment for
  /// nothing.
  /// Errors: as `source`.
  Result<> check_source(const SegmentInspection& inspection, const Source& source) const;
  /// Rewrites the segment, filling its gaps from `source`. If the log is `compacted`, removed
  /// records must not come back, so the replacement for an interior gap must have the gap's exact
  /// size.
  /// Errors: as `source`; not_found (the replacement has a different size).
  Result<> rewrite(const SegmentInspection& inspection, const Source& source, bool compacted) const;

  /// Returns whether the log can be truncated at the segment's first gap and keep the earlier
  /// records.
  bool can_cut(const SegmentInspection& inspection) const;
  /// Returns the first offset in the gaps that `source` does not have, or the start of the first
  /// gap if `source` has every offset. Requires: can_cut().
  Result<std::int64_t> first_lacking(const SegmentInspection& inspection,
                                     const Source& source) const;
  /// Truncates the log at `end`, which must be in a gap. Fills the gaps before `end` from `source`.
  /// Requires: can_cut(); the DurableExtent was withdrawn. Errors: as rewrite().
  Result<> cut(SegmentInspection inspection, std::int64_t end, const Source& source) const;
  /// Deletes the records below `offset`, as retention does. Open the log anew afterwards.
  Result<> raise_start(std::int64_t offset) const;
  /// Writes LogFiles::checkpoint, to replace a checkpoint file that is missing or damaged.
  Result<> replace_checkpoint() const;
  /// Records on disk that an operator has accepted the loss of records from this log.
  Result<> note_salvage() const;

 private:
  class Draft;

  DamagedLog(Disk& disk, Trace& trace, DiskTimeout timeout, std::string directory,
             const std::optional<DurableExtent>& known, LogFiles files)
      : disk_(disk),
        trace_(trace),
        timeout_(timeout),
        directory_(std::move(directory)),
        known_(known),
        files_(std::move(files)) {}

  Eraser eraser() const { return {disk_, trace_, timeout_.deadline()}; }
  std::int64_t durable_end() const;
  std::optional<std::int32_t> epoch_in(const LogGap& gap, std::int64_t offset) const;
  Result<LogGap> gap_after(const SegmentInspection& inspection, File& file,
                           std::int64_t next_segment) const;
  Result<std::int32_t> epoch_after_segment(const LogGap& gap) const;
  bool has_right_epoch(const BatchHeader& header, std::int32_t epoch_before) const;
  Result<> fill(Draft& draft, const LogGap& gap, const Source& source) const;
  std::string path_of(std::string_view name) const { return directory_ + "/" + std::string(name); }

  Disk& disk_;
  Trace& trace_;
  const DiskTimeout timeout_;
  const std::string directory_;
  const std::optional<DurableExtent> known_;
  const LogFiles files_;
};

}  // namespace faultline
