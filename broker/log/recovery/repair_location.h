// Finds the position in a log at which intact copies of damaged batches must be written.
//
// Replicas of a batch are the same byte for byte: the leader stamped offset and epoch into it
// before any replica stored it. So a good copy has the same length as the damaged batch, and
// nothing else in the file has to move. The position is known without reading the damaged bytes:
// the sparse index says where some batches begin, and consecutive good copies fill the space that
// starts or ends at such a position.
//
// Only a copy of the original batch is accepted. The leader epoch and the offset identify a batch.
// The epoch cache gives the expected epoch, and the checksum covers the rest. So the old and new
// bytes differ only where the old bytes are damaged. If a power cut or a failed write leaves a
// mixture of both, the file is no worse than before.
//
// None of this holds for batches that compaction has changed. They are refused, and repaired by
// broker/replica/repair/recopy.h.
#pragma once

#include <cstdint>
#include <string>

#include "broker/log/checkpoint/epoch_checkpoint.h"
#include "broker/log/segment/log_segments.h"

namespace faultline {

struct RepairLocation {
  SegmentPtr segment;
  std::int64_t begin = 0;  // The offset of the first batch.
  std::int64_t end = 0;
  std::uint64_t position = 0;  // The file position of the first batch.
};

/// Returns where `batches` belong in the log.
/// Errors: invalid_argument if they are not copies of the original batches, or if their file
/// position cannot be determined.
Result<RepairLocation> repair_location(const Slice& batches, const LogSegments& segments,
                                       const EpochCache& epochs, std::int64_t written_end,
                                       const std::string& directory);

/// Returns whether the damaged bytes `old` differ from the intact `batches` in a field that the
/// segment's index or summary takes from them.
bool misleads_index(const Slice& old, const Slice& batches);

}  // namespace faultline
