// Markers are the control batches that end a transaction in a partition (KIP-98). For the layout,
// see docs/internals/formats/record-batch.md.
#pragma once

#include <cstdint>
#include <optional>

#include "base/bytes.h"
#include "base/slice.h"
#include "broker/protocol/record_batch.h"

namespace faultline::protocol {

/// The contents of a marker's only record.
struct MarkerRecord {
  bool commit = false;
  std::int32_t coordinator_epoch = -1;
  /// The offset of the decision in the coordinator's log, or -1. It distinguishes transactions that
  /// share a producer epoch.
  std::int64_t decision_offset = -1;

  bool operator==(const MarkerRecord&) const = default;
};

BatchView marker_batch(std::int64_t producer_id, std::int16_t producer_epoch,
                       const MarkerRecord& marker, std::int64_t now_ms);

/// `records` holds the bytes after the header of a control batch. Returns nothing if they do not
/// begin with the record of a marker.
std::optional<MarkerRecord> read_marker_record(Bytes records);

/// Returns nothing if the batch is not a marker, or is a marker that compaction has emptied.
inline std::optional<MarkerRecord> read_marker(const BatchView& batch) {
  return batch.is_control() ? read_marker_record(batch.bytes().bytes().subspan(batch_header_bytes))
                            : std::nullopt;
}

}  // namespace faultline::protocol
