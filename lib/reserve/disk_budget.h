// DiskBudget says how much free space a node's disk has, and which kinds of writes may still use
// it. The node's DiskReserve (disk_reserve.h) keeps the numbers up to date, so that a write only
// compares them. Without a DiskReserve, every write is allowed.
//
// Writes stop in stages as the spare bytes decrease:
// - Below reserve + headroom, the disk counts as full, and clients' records are refused.
// - Below reserve + headroom / 2, followers stop storing clients' records.
// - Below reserve / 2, no new logs are created for clients' topics, and followers stop storing
//   their transaction markers.
//
// Followers stop later than leaders, so that on disks of the same size they can store what the
// leaders have accepted.
#pragma once

#include <cstdint>

#include "base/time.h"

namespace faultline {

enum class DiskUse : std::uint8_t {
  produced,  // Records that a client produces.
  fetched,   // Client records that a follower fetches.
  urgent,    // A new log, or fetched records that end a transaction.
};

struct DiskBudget {
  /// The bytes that are free on the volume or held by the reserve file.
  std::int64_t spare_bytes = INT64_MAX;
  std::int64_t reserve_bytes = 0;   // The target size of the reserve file.
  std::int64_t headroom_bytes = 0;  // The space to keep free in addition to the reserve.
  /// Space is freed only in whole segments, so a small disk needs small segments.
  std::int64_t segment_bytes_max = INT64_MAX;
  /// This flag is cleared only when the free space is well above the level that set it.
  bool full = false;
  /// The disk counts as out of space until this time, because a recent write found no space
  /// although `full` was false.
  Time out_of_space_until{};

  std::int64_t full_below() const { return reserve_bytes + headroom_bytes; }

  /// Returns whether there is enough space for `use`. `unwritten_bytes` is the amount of accepted
  /// data that is not on the disk yet.
  bool suffices_for(DiskUse use, std::int64_t unwritten_bytes) const {
    const std::int64_t left = spare_bytes - unwritten_bytes;
    if (use == DiskUse::produced) return !full && left >= full_below();
    return left >=
           (use == DiskUse::fetched ? reserve_bytes + headroom_bytes / 2 : reserve_bytes / 2);
  }

  /// Returns whether client writes fail for lack of space. A recently failed write counts too,
  /// because the free byte count does not reflect a quota or a lack of inodes, and says nothing on
  /// a disk without a reserve.
  bool refuses_writes(Time now) const {
    return !suffices_for(DiskUse::produced, 0) || now < out_of_space_until;
  }
};

}  // namespace faultline
