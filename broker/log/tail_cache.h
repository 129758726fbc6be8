// TailCache: the newest batches of a partition, kept in memory as they were received.
//
// Most consumers read what was just written. They get the same bytes that came from the producer
// and went to the disk, without a disk read, a copy or a checksum. The cache has a size limit, and
// evicts the oldest batch first. A Slice keeps its whole request buffer in memory, and a request
// may cover a hundred partitions. So a batch that is a small part of its request is copied, which
// keeps the real memory use within a few times the limit. All caches of a broker also share a total
// limit (log_commons.h).
#pragma once

#include <cstdint>
#include <deque>
#include <list>
#include <optional>
#include <vector>

#include "base/slice.h"
#include "broker/log/log_commons.h"

namespace faultline {

/// The result of a read: whole batches, one after the other.
struct ReadResult {
  std::vector<Slice> batches;  // The first batch holds the requested offset.
  std::size_t bytes = 0;       // The total size of the batches.
  /// The offset for the next read. It equals the requested offset if there are no batches.
  std::int64_t next_offset = 0;
};

/// The limits of a read.
struct ReadLimits {
  std::int64_t upper_bound = 0;  // Only batches that end at or before this offset are returned.
  std::size_t max_bytes = 0;
  bool min_one_batch = true;  // Whether to return the first batch even if it exceeds max_bytes.
  bool from_disk = false;     // Whether to read from disk even if the batches are in memory.
};

class TailCache {
 public:
  explicit TailCache(std::size_t bytes_max, LogCommons* commons = nullptr)
      : commons_(commons), bytes_max_(bytes_max) {}
  ~TailCache() { clear(); }
  TailCache(const TailCache&) = delete;
  TailCache& operator=(const TailCache&) = delete;

  /// Caches `batch` and returns the cached slice, which may be a copy.
  /// Requires: the cache is empty, or `base_offset` equals end().
  Slice add(std::int64_t base_offset, std::int64_t next_offset, Slice batch);
  /// Forgets batches that end after `end_offset`.
  void truncate_from(std::int64_t end_offset);
  /// Forgets batches that begin below `offset`.
  void drop_below(std::int64_t offset);
  void clear();

  /// Returns whether the batch that contains `offset` is cached.
  bool holds(std::int64_t offset) const;
  /// Returns the offset after the newest batch, or nullopt if the cache is empty.
  std::optional<std::int64_t> end() const {
    return entries_.empty() ? std::nullopt : std::optional(entries_.back().next_offset);
  }
  /// Requires: holds(offset).
  ReadResult read(std::int64_t offset, const ReadLimits& limits) const;
  /// Returns the total size of the batches whose end offset is in (`offset`, `end`]. Requires:
  /// holds(offset).
  std::uint64_t bytes_between(std::int64_t offset, std::int64_t end) const;
  std::size_t bytes() const { return bytes_; }
  void set_limit(std::size_t bytes_max);

 private:
  struct Entry {
    std::int64_t base_offset;
    std::int64_t next_offset;
    std::uint64_t bytes_before;  // The total size of all batches ever added before this entry.
    Slice batch;
    Counted memory;
  };
  std::deque<Entry>::const_iterator find(std::int64_t offset) const;
  void shrink();
  void drop_oldest();
  void share_memory();

  LogCommons* const commons_;
  /// This cache's position in the list of caches in `commons_`.
  std::optional<std::list<TailCache*>::iterator> position_;
  std::size_t bytes_max_;
  std::deque<Entry> entries_;
  std::size_t bytes_ = 0;
  std::uint64_t bytes_added_ = 0;
};

}  // namespace faultline
