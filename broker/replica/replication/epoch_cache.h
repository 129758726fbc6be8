// The leader epoch cache maps each leader epoch to its start offset (KIP-101, KIP-279).
//
// Both the epochs and their start offsets increase. A leader adds the entry (epoch, log end) before
// it serves requests. Its batches then carry the epoch too, so a lost epoch file
// (broker/log/checkpoint/epoch_checkpoint.h) can be restored from the log.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

namespace faultline::replication {

struct EpochStart {
  std::int32_t epoch = 0;
  std::int64_t start_offset = 0;

  bool operator==(const EpochStart&) const = default;
};

/// The response to OffsetForLeaderEpoch; (-1, -1) is "unknown".
struct EpochEnd {
  std::int32_t epoch = -1;
  std::int64_t end_offset = -1;

  bool operator==(const EpochEnd&) const = default;
};

class EpochCache {
 public:
  /// Records that `epoch` starts at `start_offset`, provided it is newer than all known epochs.
  /// Removes epochs that start after `start_offset`, since they have no batches.
  /// Returns: whether anything changed.
  bool assign(std::int32_t epoch, std::int64_t start_offset);

  /// Call this after truncating the log. Forgets epochs that start at or after `end_offset`.
  void truncate_from(std::int64_t end_offset);
  /// Call this after appends were undone. An epoch that started after `end_offset` now starts
  /// there, and has no batch yet.
  void clamp_to(std::int64_t end_offset);
  /// Call this after the log start has moved. Forgets epochs that end at or before `log_start`. The
  /// first remaining epoch starts there.
  void drop_before(std::int64_t log_start);

  /// Adds the epochs that have no batches from `noted`, the contents of the epoch file. This cache
  /// must have been built from the log's batches up to `log_end`. The batches take precedence: an
  /// entry of `noted` is ignored as stale if the batch at its start offset has a lower epoch.
  void merge_noted(const EpochCache& noted, std::int64_t log_end);

  std::optional<std::int32_t> latest() const;
  /// Returns the epoch of the batch at `offset`, or nullopt if the cache starts after that offset.
  std::optional<std::int32_t> epoch_at(std::int64_t offset) const;
  /// Returns the epoch of the last batch of a log from `log_start` to `log_end`, even if that batch
  /// has been deleted. Returns nothing if there never was a batch, or if the cache does not know.
  std::optional<std::int32_t> last_written(std::int64_t log_start, std::int64_t log_end) const;
  /// Returns the last offset + 1 of the largest known epoch that is at most `asked`. The newest
  /// epoch ends at `log_end`.
  EpochEnd end_offset_for(std::int32_t asked, std::int64_t log_end) const;
  const std::vector<EpochStart>& entries() const { return entries_; }

 private:
  std::vector<EpochStart> entries_;
};

}  // namespace faultline::replication
