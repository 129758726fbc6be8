// Recovery: turns the files that a crash has left in a partition's directory into a log that can be
// served.
//
// After a crash, the directory may contain torn or zero-filled ranges after the last sync, files of
// the wrong length, and temporary files (runtime/disk.h). Truncated batches may reappear after
// newer batches, removed files may reappear, and new files may be missing. However, all data below
// the checkpoint's recovery point or below the end of the `DurableExtent` must be present. So
// recovery scans the log in two parts:
//
// - Below the recovery point, it reads each segment's summary (summary_check.h), and the headers
//   that no valid summary covers. These batches are verified whenever they are read.
// - From the recovery point on, it verifies every checksum. Offsets must be contiguous, and epochs
//   must not decrease.
//
// The first invalid batch is *damaged* if it was known to be durable, was written completely, or is
// unreadable. Recovery then refuses the log and leaves it unchanged, since truncation would drop
// acknowledged records; damaged_log.h repairs it. Otherwise the batch is considered *torn*, and the
// log is truncated there. Damage can look like a torn write, so the truncation is recorded on the
// disk. The replica does not lead until the other replicas have been consulted
// (docs/concepts/durability.md; Alagappan et al., FAST 2018, section 3.3). Segments after a gap
// without any torn bytes are set aside, because an operator may have removed the file between.
//
// Before the log is served, recovery rewrites and syncs the valid batches above the recovery point.
// After a failed sync, the page cache can hold bytes that are missing on the disk, and a later sync
// alone would not write them (the fsync trap).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/log/checkpoint/compaction_checkpoint.h"
#include "broker/log/checkpoint/epoch_checkpoint.h"
#include "broker/log/checkpoint/log_checkpoint.h"
#include "broker/log/checkpoint/producer_checkpoint.h"
#include "broker/log/config.h"
#include "broker/log/context.h"
#include "broker/log/recovery/log_files.h"
#include "broker/log/segment/segment.h"

namespace faultline {

/// The findings of recovery. If recovery fails, the report holds what was found until then.
struct RecoveryReport {
  enum class Verdict : std::uint8_t {
    created,     // The log did not exist.
    clean,       // The log was closed cleanly, so nothing had to be checked.
    recovered,   // The log was not closed cleanly, but all data found is intact.
    torn_tail,   // Recovery truncated an interrupted write above the recovery point.
    corrupt,     // The log is damaged and was not opened.
    not_opened,  // The disk refused an operation, for example for lack of a permission.
  };

  Verdict verdict = Verdict::corrupt;
  std::int64_t log_start = 0;
  std::int64_t recovery_point = 0;  // The recovery point that was found on the disk.
  std::int64_t log_end = 0;
  std::uint64_t checked_bytes = 0;  // The number of bytes whose checksums were verified.
  std::uint64_t cut_bytes = 0;
  /// The number of segments removed after the truncation point or below the log start.
  std::uint32_t segments_removed = 0;
  // Each of the next three flags means that the log may lack acknowledged records. Each is recorded
  // on the disk before any repair. `damaged` means that a sync failed, the log end is below the
  // recorded high watermark, or records were acknowledged before their sync.
  bool damaged = false;
  bool torn = false;      // Whether this recovery or an earlier recovery truncated a torn tail.
  bool salvaged = false;  // Whether an operator has discarded damaged batches.
  bool has_unrepaired = false;  // Whether the log has the file of unrepaired_ranges.h.
  // These fields describe a log that recovery has refused.
  std::int64_t damaged_segment = 0;  // The base offset of the damaged or missing segment.
  /// Whether the disk failed to read the segment. The failure may be temporary.
  bool unreadable = false;
  bool incomplete = false;  // Whether a file or its end is missing, and no byte is known to be bad.
  /// The paths of the segments that did not continue the log, and were set aside.
  std::vector<std::string> strays;
  std::string detail;  // A description of the problem and its location.
};

std::string_view to_string(RecoveryReport::Verdict verdict);
/// Returns the verdict for an operator, to whom "corrupt" means only that bytes fail their check.
std::string_view verdict_text(const RecoveryReport& report);

/// The state with which a PartitionLog starts.
struct RecoveredLog {
  /// There is at least one segment, and all segments are durable.
  std::vector<std::shared_ptr<Segment>> segments;
  EpochCache epochs;
  LogCheckpoint checkpoint;     // The checkpoint as it is stored on the disk.
  bool has_checkpoint = false;  // Whether the disk has a readable checkpoint.
  CompactionCheckpoint compaction;
  std::vector<EpochStart> saved_epochs;  // The epochs as they are stored on the disk.
  ProducerEntries producers;
  std::vector<replication::EndedTransaction> ended_transactions;
  ProducerCheckpoint saved_producers;  // The producer state as it is stored on the disk.
  std::int64_t log_end = 0;
};

enum class LogOpen : std::uint8_t {
  /// The log was created earlier. If it is empty now and has no checkpoint, it is corrupt.
  existing,
  create,  // The log is created if it does not exist.
};

/// Suspends for many reads and some writes.
/// Errors: corrupt (the log has damage that truncation must not hide, and nothing was changed),
/// not_found (the directory does not exist), and disk errors.
Result<RecoveredLog> recover_log(const LogContext& context, std::string_view directory,
                                 LogOpen mode, const LogConfig& config, RecoveryReport& report,
                                 const std::optional<DurableExtent>& known = std::nullopt);

}  // namespace faultline
