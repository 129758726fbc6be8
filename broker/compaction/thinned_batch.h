// The batches that compaction writes. Layout: docs/internals/formats/record-batch.md.
//
// A *thinned* batch has lost records, but keeps its offsets, leader epoch, producer and sequences.
// A *filler* is an empty batch without a producer and a timestamp. It replaces a run of removed
// batches, so that a log never has a gap between batches. Both kinds are marked as *purged* once a
// tombstone or a marker has been removed from their offset range.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/result.h"
#include "broker/protocol/record.h"
#include "broker/protocol/record_batch.h"

namespace faultline::compaction {

using protocol::BatchView;

/// A coordinator's empty batch is no filler until compaction reaches it. Up to then a copy must
/// keep its bytes, so that another replica can repair its log with it.
inline bool is_filler(const BatchView& batch) {
  return batch.count() == 0 && !batch.has_producer_id() && batch.max_timestamp() < 0;
}
/// Returns the time from which the batch's tombstones, or its marker, may be removed (KIP-534).
std::optional<std::int64_t> delete_horizon_of(const BatchView& batch);

/// Requires: 0 < next_offset - base_offset <= INT32_MAX.
BatchView filler(std::int64_t base_offset, std::int64_t next_offset, std::int32_t leader_epoch,
                 bool purged);
/// Trims a filler to the offsets from `begin` to `end`. Returns the batch unchanged if it is not a
/// filler or does not overlap that range.
BatchView clipped(const BatchView& batch, std::int64_t begin, std::int64_t end);
/// Returns one filler that covers both batches, if they are fillers that may be merged. Requires:
/// `second` follows `first`.
std::optional<BatchView> joined(const BatchView& first, const BatchView& second);
/// Returns the batch with only its header and no records.
BatchView emptied(const BatchView& batch, bool purged);

struct Thinning {
  std::vector<bool> keeps;  // Whether to keep each record.
  std::optional<std::int64_t> delete_horizon_ms;
  bool purged = false;
};

/// Returns the batch with only some of its `records`, compressed as before.
/// Requires: at least one record is kept. Errors: as compress(); malformed.
Result<BatchView> thinned(const BatchView& batch, protocol::RecordIterator records,
                          const Thinning& thinning);

}  // namespace faultline::compaction
