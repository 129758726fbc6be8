// DiskBudget says how much free space a node's disk has, and which kinds of writes may still use
// it. The node's DiskReserve (disk_reserve.h) keeps the numbers up to date, so that a write only
// compares them. Without a DiskReserve, every write is allowed.
//
//   spare bytes    reserve + headroom      below it, clients' records are refused: the disk counts as full
//                  reserve + headroom / 2  below it, followers store no more of them
//                  reserve / 2             below it, clients' topics get no new logs, and their followers no markers
//
// Followers stop later than leaders, so that on disks of the same size they can store what the leaders have accepted.
#pragma once

#include <cstdint>

#include "base/time.h"

namespace faultline {

enum class DiskUse : std::uint8_t {
  produced,  // records of a client
  fetched,   // records of a client, on a follower
  urgent,    // a new log, or fetched records that end a transaction
};

struct DiskBudget {
  std::int64_t spare_bytes = INT64_MAX;        // free on the volume, or held by the reserve's file
  std::int64_t reserve_bytes = 0;              // the target size of the reserve's file
  std::int64_t headroom_bytes = 0;             // space to keep free in addition to the reserve
  std::int64_t segment_bytes_max = INT64_MAX;  // only whole segments free space, so a small disk needs small ones
  bool full = false;                           // cleared only well above the level at which it was set
  Time out_of_space_until{};                   // a write has lately found no space, although the disk did not count as full

  std::int64_t full_below() const { return reserve_bytes + headroom_bytes; }

  /// `unwritten_bytes` were accepted before, and are not on the disk yet.
  bool suffices_for(DiskUse use, std::int64_t unwritten_bytes) const {
    const std::int64_t left = spare_bytes - unwritten_bytes;
    if (use == DiskUse::produced) return !full && left >= full_below();
    return left >= (use == DiskUse::fetched ? reserve_bytes + headroom_bytes / 2 : reserve_bytes / 2);
  }

  /// Whether clients' writes fail for lack of space. A quota or a lack of inodes does not show in the free bytes, and neither
  /// does anything on a disk without a reserve. So a write that has lately failed counts too.
  bool refuses_writes(Time now) const { return !suffices_for(DiskUse::produced, 0) || now < out_of_space_until; }
};

}  // namespace faultline
