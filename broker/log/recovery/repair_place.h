// Where good copies of damaged batches belong in a log.
//
// Replicas of a batch are the same byte for byte: the leader stamped offset and epoch into it
// before any replica stored it. So a good copy has the same length as the damaged batch, and
// nothing else in the file has to move. The position is known without reading the damaged bytes:
// the sparse index says where some batches begin, and consecutive good copies fill the space that
// starts or ends at such a position.
//
// Only the batch that was written here is accepted. (leader epoch, offset) identifies it, the epochs in memory say which epoch it
// must have, and its checksum covers the rest. So old and new bytes differ only where the old ones are damaged, and if a power
// cut or a failed write leaves a mixture of both, that is no worse than before.
//
// None of this holds for batches that compaction has changed. They are refused, and repaired by broker/replica/repair/recopy.h.
#pragma once

#include <cstdint>
#include <string>

#include "broker/log/checkpoint/epoch_checkpoint.h"
#include "broker/log/segment/log_segments.h"

namespace faultline {

struct RepairPlace {
  SegmentPtr segment;
  std::int64_t begin = 0;  // offsets
  std::int64_t end = 0;
  std::uint64_t position = 0;  // where the first batch starts in the file
};

/// Errors: invalid_argument: these are not the batches that were written there, or it is not known where they begin.
Result<RepairPlace> repair_place(const Slice& batches, const LogSegments& segments, const EpochCache& epochs,
                                 std::int64_t written_end, const std::string& directory);

/// Whether the segment's index may have wrong timestamps, as it was made from `old` and not from `batches`.
bool misleads_index(const Slice& old, const Slice& batches);

}  // namespace faultline
