// SegmentDraft writes a rewritten segment to a temporary file. It merges consecutive fillers (empty
// batches left by compaction), and builds the segment's index as it goes.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "broker/log/segment/segment.h"

namespace faultline {

class SegmentDraft {
 public:
  /// `segment` is empty, and `file` is its file. Writes about `write_bytes` at once.
  SegmentDraft(std::shared_ptr<Segment> segment, std::unique_ptr<File> file, DiskTimeout timeout,
               std::size_t write_bytes);

  /// Suspends now and then. Errors: malformed (the batch does not follow the one before it); as
  /// File::write_at.
  Result<> add(const protocol::BatchView& batch);
  /// Writes the rest, and syncs the file. Suspends. Errors: as the disk.
  Result<> finish();

  /// Until finish() is called, the segment does not include a trailing filler.
  const std::shared_ptr<Segment>& segment() const { return segment_; }
  /// The offsets of the abort markers whose transactions may still have batches, in order.
  const std::vector<std::int64_t>& abort_markers() const { return abort_markers_; }

 private:
  Result<> append(const protocol::BatchView& batch);
  Result<> append_filler();
  Result<> write();
  Result<> sync();

  // These members never change.
  const std::shared_ptr<Segment> segment_;  // The log later takes ownership of this segment.
  const std::unique_ptr<File> file_;
  const DiskTimeout timeout_;
  const std::size_t write_bytes_;
  // These members change, and exist only in memory.
  std::optional<protocol::BatchView> filler_;  // The trailing filler, which may still grow.
  Buffer unwritten_;
  std::size_t unwritten_bytes_ = 0;
  std::uint64_t file_bytes_ = 0;
  std::vector<std::int64_t> abort_markers_;
};

}  // namespace faultline
