// LogFiles: what the directory of a log says before any batch is read. Recovery starts from it (recovery.h), and so does the
// repair of a log that recovery has refused (damaged_log.h).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/log/checkpoint/compaction_checkpoint.h"
#include "broker/log/checkpoint/epoch_checkpoint.h"
#include "broker/log/checkpoint/log_checkpoint.h"
#include "broker/log/segment/batch_walker.h"
#include "broker/log/segment/segment_name.h"

namespace faultline {

/// The offsets that a log has had on its disk, according to a record outside its directory. The
/// record may be older than the log, and never claims more than the log had.
struct DurableExtent {
  std::int64_t log_start = 0;
  std::int64_t end = 0;
  std::int32_t leader_epoch = -1;  // the epoch of the last batch below `end`
  std::int64_t high_watermark = 0;

  /// Returns whether the batch lies in the extent and has a higher epoch than the extent's last
  /// batch.
  bool rules_out(const BatchHeader& header) const {
    return leader_epoch >= 0 && header.next_offset() <= end && header.leader_epoch > leader_epoch;
  }
  bool operator==(const DurableExtent&) const = default;
};

struct LogFiles {
  struct SegmentFile : SegmentName {
    std::uint64_t bytes = 0;
  };
  enum class Checkpoint : std::uint8_t {
    read,
    restored,  // the file is missing or damaged, and the DurableExtent stands in for it
    missing,
    damaged,
  };

  /// Changes nothing on the disk. Suspends. Errors: not_found (no such directory); else as the disk.
  static Result<LogFiles> read(Disk& disk, DiskTimeout timeout, const std::string& directory,
                               const std::optional<DurableExtent>& known);

  bool has(std::string_view name) const;

  std::vector<std::string> names;  // the names of all files
  Checkpoint checkpoint_state = Checkpoint::missing;
  /// If the file is missing or damaged, this checkpoint describes a log that starts with its first
  /// segment.
  LogCheckpoint checkpoint;
  EpochCache epochs;                   // empty if the file is missing or damaged: the batches have their epochs
  std::vector<SegmentFile> segments;   // the segments that make up the log, sorted by offset
  std::vector<std::string> leftovers;  // temporary, deleted, replaced and empty files, and segments below the log start
  std::uint32_t segments_below_start = 0;
  CompactionCheckpoint compaction;  // if the file is damaged, the names of the segments say how far the log was rewritten
};

/// The content of a small file of a log. Returns: nothing if it is missing or cannot be read. Suspends. Errors: as the disk.
Result<std::optional<Slice>> read_log_file(Disk& disk, DiskTimeout timeout, const std::string& path);

}  // namespace faultline
