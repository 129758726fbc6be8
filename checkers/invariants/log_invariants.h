// White-box invariants of a log: pure functions over plain snapshots of what nodes hold.
//
// These complement the black-box checkers, which see only responses. The invariants see the log
// itself, and can run after every event. Separate functions check one state (check_snapshot), two
// states (check_progress), and the log against what clients were promised (check_acknowledged). A
// probe that knows the broker fills in the snapshots. If the black-box and white-box results
// disagree, one of the checkers has a bug.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

/// One record batch as it is stored in a log.
struct BatchSnapshot {
  std::int64_t base_offset = 0;
  std::int64_t last_offset = 0;
  std::int32_t leader_epoch = 0;
  std::uint32_t crc = 0;

  bool operator==(const BatchSnapshot&) const = default;
};

/// One replica of one partition at one moment.
struct PartitionSnapshot {
  std::int32_t node = 0;
  Subject partition;
  std::uint64_t incarnation = 0;  // This number increases when the node restarts.
  std::int64_t log_start = 0;  // The offset of the first record that the replica must still have.
  std::int64_t high_watermark = 0;  // Consumers see the records below this offset.
  std::int64_t durable_end = 0;     // The records below this offset survive a power loss.
  std::int64_t log_end = 0;         // The offset of the next record.
  bool compacted = false;           // A compacted log may have gaps in its offsets.
  /// The batches in log order. The first may start below `log_start`. The field is unset if the
  /// snapshot covers only the offsets above.
  std::optional<std::vector<BatchSnapshot>> batches{};
  /// Whether the log has neither records nor a leader epoch to compare with the leader's log. Such
  /// a log starts over at the leader's log start. After an unclean election, that may be lower than
  /// its own log start.
  bool must_start_over = false;
};

/// The record at one offset of a log.
struct RecordAt {
  std::int64_t offset = 0;
  std::int64_t value = 0;  // The unique value that the workload gave the record.
};

/// Checks the invariants of one state. The high watermark is between the log start and the log end,
/// and the durable end does not exceed the log end. The batches cover the log without gaps, unless
/// it is compacted. Their offsets increase, and their leader epochs never decrease.
std::vector<Finding> check_snapshot(const PartitionSnapshot& snapshot);

/// Checks the invariants between two states of the same replica. The watermark never decreases
/// within one incarnation. The log start never decreases, even across a restart. No batch below the
/// earlier watermark changes.
///
/// Requires: the same node and partition; `before` was taken first.
std::vector<Finding> check_progress(const PartitionSnapshot& before,
                                    const PartitionSnapshot& after);

/// Checks that `durable` contains every acknowledged record at or above the log start, with the
/// same value. This applies only to topics that sync before they acknowledge.
///
/// Requires: both spans are sorted by offset.
/// Returns:  at most `limit` findings; the last one says how many more there are.
std::vector<Finding> check_acknowledged(const PartitionSnapshot& snapshot,
                                        std::span<const RecordAt> acknowledged,
                                        std::span<const RecordAt> durable, std::size_t limit = 8);

}  // namespace faultline::checkers
