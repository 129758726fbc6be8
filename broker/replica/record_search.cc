#include "broker/replica/record_search.h"

#include "broker/protocol/record.h"
#include "broker/protocol/record_batch.h"
#include "runtime/sync.h"

namespace faultline {
namespace {

/// Calls `visit` for each record from the log start on, until `visit` returns false.
template <class Visit>
Result<> visit_records(const PartitionLog& log, const protocol::BatchView& batch, Visit&& visit) {
  protocol::RecordIterator records = TRY(
      protocol::RecordIterator::open(batch, protocol::decompressed_bytes_max_default, maybe_yield));
  std::int32_t count = 0;
  for (protocol::RawRecord record; TRY(records.next(record));) {
    if (++count % protocol::records_per_slice == 0) maybe_yield();
    if (records.offset_of(record) < log.log_start()) continue;
    if (!visit(OffsetAndTimestamp{records.offset_of(record), records.timestamp_of(record),
                                  batch.partition_leader_epoch()}))
      return {};
  }
  return {};
}

}  // namespace

Result<std::optional<OffsetAndTimestamp>> first_record_since(PartitionLog& log,
                                                             std::int64_t timestamp_ms,
                                                             std::int64_t end) {
  for (std::int64_t from = 0;;) {
    const std::optional<TimestampPosition> position =
        TRY(log.find_timestamp(timestamp_ms, end, from));
    if (!position) return std::optional<OffsetAndTimestamp>();
    const protocol::BatchView batch = TRY(protocol::BatchView::parse(position->batch));
    std::optional<OffsetAndTimestamp> found;
    TRY(visit_records(log, batch, [&](const OffsetAndTimestamp& record) {
      if (record.timestamp_ms >= timestamp_ms) found = record;
      return !found;
    }));
    if (found) return found;
    from = batch.next_offset();
  }
}

Result<std::optional<OffsetAndTimestamp>> newest_record(PartitionLog& log, std::int64_t end) {
  std::optional<OffsetAndTimestamp> newest;
  for (std::int64_t from = 0;;) {
    const std::optional<TimestampPosition> position = TRY(log.find_max_timestamp(end, from));
    if (!position) return newest;
    const protocol::BatchView batch = TRY(protocol::BatchView::parse(position->batch));
    TRY(visit_records(log, batch, [&](const OffsetAndTimestamp& record) {
      if (!newest || record.timestamp_ms > newest->timestamp_ms) newest = record;
      return true;
    }));
    // The result is final unless the log starts inside this batch, or compaction has just emptied
    // it.
    if (batch.base_offset() >= log.log_start() && batch.count() > 0) return newest;
    // The batch may have lost its newest record, so search the later batches too.
    from = batch.next_offset();
  }
}

}  // namespace faultline
