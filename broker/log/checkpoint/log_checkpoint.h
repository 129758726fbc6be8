// The checkpoint of one partition's log: what is known to be on the disk, whatever happens next.
//
//   log start        offsets below it are gone for good (DeleteRecords, retention); files below it
//                    are leftovers
//   recovery point   every byte below it was covered by a successful sync. After a crash, damage
//                    below it is corruption and is never repaired by cutting; at or above it,
//                    damage is an interrupted write and is cut off
//   high watermark   as this replica knew it: records below it were committed. A log that ends
//                    below it has lost committed records, even if it looks complete
//   clean            the log was closed at the recovery point and nothing was written after
//   page cache       records have been acknowledged before their sync. After a crash it is unknown
//                    which are missing, whatever the topic's settings are by then
//
// A checkpoint may be older than the log, but must never claim more than the log has. The recovery
// point is lowered before the log is cut below it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "runtime/disk.h"

namespace faultline {

struct LogCheckpoint {
  std::int64_t log_start = 0;
  std::int64_t recovery_point = 0;
  std::int64_t high_watermark = 0;
  bool clean = false;
  bool page_cache = false;

  bool operator==(const LogCheckpoint&) const = default;

  Slice encode() const;
  /// Errors: corrupt.
  static Result<LogCheckpoint> decode(Bytes bytes);
};

inline constexpr std::string_view checkpoint_file = "log-checkpoint";

/// A note is an empty marker file whose name explains why a log may lack acknowledged records. A
/// note is durable before the evidence is removed, and stays until the replica leads or follows
/// again.
/// This file records that a sync failed, or that the log did not wait for a sync.
inline constexpr std::string_view damage_file = "damaged";
/// This file records that the log was truncated because its tail looked like an interrupted write.
inline constexpr std::string_view torn_file = "torn";
/// This file records that an operator has discarded damaged batches.
inline constexpr std::string_view salvage_file = "salvaged";

/// Creates a note in `directory`, durably. Returns: whether it was not there before. Suspends.
/// Errors: as the disk.
Result<bool> leave_note(Disk& disk, const std::string& directory, std::string_view note,
                        Time deadline);

inline constexpr std::string_view epoch_file = "leader-epoch-checkpoint";
/// No checkpoint reaches this size. Recovery ignores larger files.
inline constexpr std::size_t checkpoint_bytes_max = 64 << 20;

}  // namespace faultline
