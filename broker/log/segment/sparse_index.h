// The two in-memory sparse indexes of a segment. They map an offset or a timestamp to a file
// position shortly before it.
//
// There is one entry per interval of log bytes, not per batch. A reader walks the batch headers
// from the entry's position and verifies their base offsets. So a wrong entry makes a read fail,
// and never returns another batch.
//
// Sealing a segment thins its indexes. Old data is read in long runs, so an initial walk of some
// tens of KiB does not matter. The entries that a summary holds (segment_summary.h) are in memory
// only while the segment is read.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace faultline {

/// The sparse index of one segment, for offsets and for timestamps. Batches are added in order.
class SparseIndex {
 public:
  struct Entry {
    std::int64_t offset = 0;                    // The base offset of a batch.
    std::uint64_t position = 0;                 // The position of the batch in the file.
    std::int64_t newest_before = no_timestamp;  // The newest timestamp of all earlier batches.

    bool operator==(const Entry&) const = default;
  };
  static constexpr std::int64_t no_timestamp = -1;

  explicit SparseIndex(std::uint64_t interval_bytes) : interval_bytes_(interval_bytes) {}

  /// Adds the batch at `position`.
  void add(std::int64_t base_offset, std::uint64_t position, std::int64_t max_timestamp);
  /// Forgets everything.
  void clear();
  /// Keeps about one entry for every `interval_bytes`.
  void thin(std::uint64_t interval_bytes);
  /// Returns about one entry for every `interval_bytes` below the position `end`.
  std::vector<Entry> sample(std::uint64_t end, std::uint64_t interval_bytes) const;
  /// Frees all entries. Later batches follow batches that have this newest timestamp.
  void continue_after(std::int64_t max_timestamp, std::int64_t max_timestamp_offset);
  /// Adds the entries of the batches that continue_after() has left out.
  void prepend(std::vector<Entry> entries);

  /// Returns the last entry at or before `offset`. If the result is nullptr, the caller starts at
  /// the beginning of the segment.
  const Entry* at_or_before(std::int64_t offset) const;
  /// Returns the first entry after `offset`, or nullptr if the segment ends first.
  const Entry* first_after(std::int64_t offset) const;
  /// Returns the last entry where a search for `timestamp` can safely begin, or nullptr. All
  /// batches before that entry are older than `timestamp`.
  const Entry* before_timestamp(std::int64_t timestamp) const;

  /// These return the segment's newest timestamp, and the base offset of the first batch with that
  /// timestamp.
  std::int64_t max_timestamp() const { return max_timestamp_; }
  std::int64_t max_timestamp_offset() const { return max_timestamp_offset_; }
  std::size_t size() const { return entries_.size(); }
  /// Returns whether the last two entries are in order and point below `position`, the end of the
  /// segment. Checking only these is enough, because every entry is the last entry when it is
  /// added.
  bool ends_below(std::uint64_t position) const;

 private:
  std::uint64_t interval_bytes_;
  std::vector<Entry> entries_;
  std::int64_t max_timestamp_ = no_timestamp;
  std::int64_t max_timestamp_offset_ = 0;
};

}  // namespace faultline
