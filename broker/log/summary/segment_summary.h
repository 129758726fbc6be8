// SegmentSummary: what a walk over the first batches of a segment finds. With it, recovery need not
// read those batches. The file has two parts, each with a checksum: the summary, which recovery
// reads, and the sparse index, which is read at the segment's first use.
//
// Format: docs/internals/formats/segment.md. Design: docs/internals/design/log.md#summaries.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/slice.h"
#include "broker/log/segment/batch_header.h"
#include "broker/log/segment/sparse_index.h"

namespace faultline {

/// Identifies a batch and its position. A batch's checksum covers neither its offset nor its epoch.
struct BatchMark {
  std::uint64_t position = 0;
  std::uint32_t checksum = 0;
  std::int32_t leader_epoch = 0;

  bool operator==(const BatchMark&) const = default;
};

struct SegmentSummary {
  std::int64_t base_offset = 0;
  std::int64_t generation = 0;
  std::int64_t next_offset = 0;
  std::uint64_t bytes = 0;  // The batches fill the file up to here. The file may be longer.
  std::uint64_t largest_batch_bytes = 0;
  std::int64_t first_timestamp = SparseIndex::no_timestamp;  // The first batch's max_timestamp.
  std::int64_t max_timestamp = SparseIndex::no_timestamp;
  std::int64_t max_timestamp_offset = 0;
  std::int64_t producers_end = 0;  // The end of the last batch that has a producer, or 0.
  BatchMark last;
  bool thinned = false;
  bool purged = false;

  bool operator==(const SegmentSummary&) const = default;

  /// Returns whether `header`, which was read at `last.position`, is that of the last batch.
  bool ends_with(const BatchHeader& header) const;
};

/// The size of the file's first part.
inline constexpr std::size_t summary_bytes = 102;
/// The file's index has at most one entry for this many bytes of the segment, as has the index of
/// a sealed segment in memory. Old data are read in long runs.
inline constexpr std::uint64_t sealed_index_interval_bytes = 64 << 10;

/// Returns the path of the summary of the segment at `segment_path`. It has the form of a draft's
/// name, because a program that keeps no summaries must remove them before it changes the log.
std::string summary_path_of(std::string_view segment_path);
/// Returns whether summary_path_of() gives this path to a segment. The file may be a draft instead.
bool is_summary_path(std::string_view path);

/// Returns the whole file. Requires: the entries are in order, and lie below `summary.bytes`.
Slice encode_summary(const SegmentSummary& summary, std::span<const SparseIndex::Entry> index);

/// Reads the first part from the start of a file. Errors: corrupt.
Result<SegmentSummary> decode_summary(Bytes file);

/// Returns an upper bound for the size of the file of `summary`.
std::size_t summary_file_bytes_max(const SegmentSummary& summary);

/// Reads the second part of a file. Ignores bytes after it, which are left from a longer file.
/// Errors: corrupt (also if the file has another summary than `expected`).
Result<std::vector<SparseIndex::Entry>> decode_index(Bytes file, const SegmentSummary& expected);

}  // namespace faultline
