#include "broker/replica/record_search.h"

#include "broker/protocol/batch_cost.h"
#include "broker/protocol/record.h"
#include "broker/protocol/record_batch.h"
#include "runtime/jobs.h"

namespace faultline {
namespace {

using FoundRecord = std::optional<OffsetAndTimestamp>;

/// Returns the first record from `start` on that has at least the timestamp `since_ms`. Without
/// that value, returns the first record with the greatest timestamp.
Result<FoundRecord> find_record(const protocol::BatchView& batch, std::int64_t start,
                                std::optional<std::int64_t> since_ms) {
  protocol::RecordIterator records = TRY(protocol::RecordIterator::open(batch));
  FoundRecord newest;
  for (protocol::RawRecord record; TRY(records.next(record));) {
    const OffsetAndTimestamp one{records.offset_of(record), records.timestamp_of(record),
                                 batch.partition_leader_epoch()};
    if (one.offset < start) continue;
    if (since_ms && one.timestamp_ms >= *since_ms) return FoundRecord(one);
    if (!since_ms && (!newest || one.timestamp_ms > newest->timestamp_ms)) newest = one;
  }
  return newest;
}

/// Like find_record(), from the log start on. Suspends.
Result<FoundRecord> search_batch(Jobs& jobs, const PartitionLog& log,
                                 const protocol::BatchView& batch,
                                 std::optional<std::int64_t> since_ms) {
  for (;;) {
    const FoundRecord found = TRY(
        run_job(jobs, protocol::time_to_read(batch), [batch, start = log.log_start(), since_ms] {
          return find_record(batch, start, since_ms);
        }));
    // The log start may have passed the record during the job.
    if (!found || found->offset >= log.log_start()) return found;
  }
}

}  // namespace

Result<std::optional<OffsetAndTimestamp>> first_record_since(Jobs& jobs, PartitionLog& log,
                                                             std::int64_t timestamp_ms,
                                                             std::int64_t end) {
  for (std::int64_t from = 0;;) {
    const std::optional<TimestampPosition> position =
        TRY(log.find_timestamp(timestamp_ms, end, from));
    if (!position) return std::optional<OffsetAndTimestamp>();
    const protocol::BatchView batch = TRY(protocol::BatchView::parse(position->batch));
    const FoundRecord found = TRY(search_batch(jobs, log, batch, timestamp_ms));
    if (found) return found;
    from = batch.next_offset();
  }
}

Result<std::optional<OffsetAndTimestamp>> newest_record(Jobs& jobs, PartitionLog& log,
                                                        std::int64_t end) {
  std::optional<OffsetAndTimestamp> newest;
  for (std::int64_t from = 0;;) {
    const std::optional<TimestampPosition> position = TRY(log.find_max_timestamp(end, from));
    if (!position) return newest;
    const protocol::BatchView batch = TRY(protocol::BatchView::parse(position->batch));
    const FoundRecord found = TRY(search_batch(jobs, log, batch, std::nullopt));
    if (found && (!newest || found->timestamp_ms > newest->timestamp_ms)) newest = found;
    // The result is final unless the log starts inside this batch, or compaction has just emptied
    // it.
    if (batch.base_offset() >= log.log_start() && batch.count() > 0) return newest;
    // The batch may have lost its newest record, so search the later batches too.
    from = batch.next_offset();
  }
}

}  // namespace faultline
