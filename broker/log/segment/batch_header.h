// Parses the 61-byte header of a record batch (magic 2). The log needs only the offsets, length,
// leader epoch, newest timestamp, producer and checksum. The checksum covers everything from the
// attributes on, so the leader can set the base offset and leader epoch without recomputing it.
// Unlike protocol::BatchView, this parser does not need the whole batch, so the log can scan a
// segment without reading all of it.
//
// Reference: Kafka documentation, "Record Batch"; docs/internals/formats/segment.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/bytes.h"
#include "base/result.h"
#include "broker/protocol/marker.h"
#include "broker/protocol/record_batch.h"
#include "broker/replica/replication/producer_state.h"

namespace faultline {

using protocol::batch_header_bytes;
using protocol::batch_prefix_bytes;

struct BatchHeader {
  std::int64_t base_offset = 0;
  std::size_t bytes = 0;  // The size of the whole batch, including this header.
  std::int32_t leader_epoch = 0;
  std::int32_t last_offset_delta = 0;
  std::int64_t max_timestamp = 0;  // The unit is milliseconds since 1970. -1 means no timestamp.
  std::int64_t producer_id = -1;   // -1 means that the batch has no producer id.
  std::int32_t base_sequence = -1;
  std::int16_t producer_epoch = -1;
  bool transactional = false;
  bool control = false;
  bool empty = false;  // Whether the batch has no records.
  /// Whether compaction has changed the batch. If so, other replicas may have different bytes.
  bool thinned = false;
  bool purged = false;  // BatchView::is_purged()
  /// Whether the batch is a marker with a wrong checksum. The outcome of its transaction is then
  /// unknown.
  bool damaged_marker = false;
  std::uint32_t checksum = 0;  // As the header has it. It may not match the batch.
  std::optional<protocol::MarkerRecord> marker{};

  std::int64_t last_offset() const { return base_offset + last_offset_delta; }
  std::int64_t next_offset() const { return base_offset + last_offset_delta + 1; }
  std::int64_t newest_record_ms() const { return empty ? protocol::no_timestamp : max_timestamp; }
  bool has_producer() const { return producer_id >= 0; }
  bool is_marker() const { return control && transactional; }
  /// Requires: has_producer().
  replication::ProducerBatch producer() const;
};

/// Reads the header at the start of `bytes`, which may end before the batch does. If `bytes` holds
/// a whole marker, reads its record too.
/// Errors: truncated (less than a header); corrupt (no batch of magic 2 starts here).
Result<BatchHeader> read_batch_header(Bytes bytes);

/// Returns whether the batch's checksum is correct.
/// Requires: `batch` is exactly one batch with a valid header.
bool batch_checksum_matches(Bytes batch);

/// Reads the header of a complete batch in memory. Errors: corrupt.
Result<BatchHeader> read_batch_header(const protocol::BatchView& batch);

}  // namespace faultline
