// White-box invariants of a log: pure functions over plain snapshots of what nodes hold.
//
// The other half of the black-box checkers: they see only answers, these see the log itself, after every event if one likes. An
// invariant of one state (check_snapshot) is kept apart from one between two states (check_progress) and from one between the
// log and what clients were promised (check_acknowledged). A probe that knows the broker fills in the snapshots.
// Where the two halves disagree, one of the checkers has a bug.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

/// One record batch as it lies in a log.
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
  std::uint64_t incarnation = 0;    // grows when the node restarts
  std::int64_t log_start = 0;       // offset of the first record it still owes
  std::int64_t high_watermark = 0;  // consumers see what lies below
  std::int64_t durable_end = 0;     // what lies below survives a power loss
  std::int64_t log_end = 0;         // offset of the next record
  bool compacted = false;           // by log compaction: holes are allowed
  /// In the order in which they lie in the log; the first may reach below log_start. Nothing: only the marks were looked at.
  std::optional<std::vector<BatchSnapshot>> batches{};
  /// The log has neither records nor a leader epoch, so that it cannot be compared with its leader's. It begins anew at the
  /// leader's log start, which may be lower: its own may be from before an unclean election.
  bool must_start_over = false;
};

/// What lies at an offset of a log.
struct RecordAt {
  std::int64_t offset = 0;
  std::int64_t value = 0;  // that the workload gave the record: no other has it
};

/// Invariants of one state: log start <= watermark <= log end; log start and durable end within the log; batches contiguous from
/// the log start to the log end (ascending if compacted), leader epochs not decreasing.
std::vector<Finding> check_snapshot(const PartitionSnapshot& snapshot);

/// Invariants between two states of the same replica. In one incarnation the watermark never goes back; the log start never does,
/// not even over a restart, nor does a batch below the earlier watermark change.
///
/// Requires: the same node and partition; `before` was taken first.
std::vector<Finding> check_progress(const PartitionSnapshot& before, const PartitionSnapshot& after);

/// Every acknowledged record at or above the log start is in the durable image, with its value. For topics that sync before they
/// acknowledge.
///
/// Requires: both spans are sorted by offset.
/// Returns:  at most `limit` findings; the last one says how many more there are.
std::vector<Finding> check_acknowledged(const PartitionSnapshot& snapshot, std::span<const RecordAt> acknowledged,
                                        std::span<const RecordAt> durable, std::size_t limit = 8);

}  // namespace faultline::checkers
