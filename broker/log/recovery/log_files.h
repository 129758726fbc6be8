// `LogFiles` describes a log's directory without reading any batch. It is the starting point for
// recovery (recovery.h), and for repair if recovery refuses the log (damaged_log.h).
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
#include "runtime/erase.h"

namespace faultline {

/// The range of offsets that a log has made durable. The extent is stored outside the log's
/// directory. It may be out of date, but never claims more than the log had.
struct DurableExtent {
  std::int64_t log_start = 0;
  std::int64_t end = 0;
  std::int32_t leader_epoch = -1;  // The epoch of the last batch below `end`.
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
    restored,  // The file is missing or damaged, and the DurableExtent is used instead.
    missing,
    damaged,
  };

  /// Changes nothing on the disk. Suspends. Errors: not_found (no such directory); else as the
  /// disk.
  static Result<LogFiles> read(Disk& disk, DiskTimeout timeout, const std::string& directory,
                               const std::optional<DurableExtent>& known);

  bool has(std::string_view name) const;

  std::vector<std::string> names;  // The names of all files in the directory, sorted.
  Checkpoint checkpoint_state = Checkpoint::missing;
  /// If the file is missing or damaged, this checkpoint describes a log that starts with its first
  /// segment.
  LogCheckpoint checkpoint;
  /// The cache is empty if the epoch file is missing or damaged. The batches still contain their
  /// epochs.
  EpochCache epochs;
  std::vector<SegmentFile> segments;  // The segments that make up the log, sorted by offset.
  struct Leftover {
    std::string name;
    EraseCause cause = EraseCause::own_file;
  };
  /// The log's drafts, its deleted, replaced and empty segments, and those below the log start.
  /// Each summary is here too, until recovery has checked it.
  std::vector<Leftover> leftovers;
  std::uint32_t segments_below_start = 0;
  /// If the compaction checkpoint is damaged, the segment names show how far the log was rewritten.
  CompactionCheckpoint compaction;
};

/// Returns whether a log gives this name to a file with records: a segment, or one that is being
/// written, deleted or kept as a stray.
bool is_name_of_records(std::string_view name);
/// Returns whether a log gives this name to any of its files.
bool is_name_of_log_file(std::string_view name);

/// Returns the content of one of a log's small files, or nullopt if the file is missing or
/// unreadable. Suspends, and passes on other disk errors.
Result<std::optional<Slice>> read_log_file(Disk& disk, DiskTimeout timeout,
                                           const std::string& path);

}  // namespace faultline
