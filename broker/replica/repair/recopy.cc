#include "broker/replica/repair/recopy.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/random.h"
#include "broker/compaction/thinned_batch.h"
#include "broker/log/compaction/log_rewrite.h"

namespace faultline {
namespace {

using VisitBatch = std::function<Result<>(const protocol::BatchView&)>;

/// Identifies the aborted batches of one fetch response. The caller must pass the batches in order.
class AbortedBatches {
 public:
  explicit AbortedBatches(const protocol::FetchResponse::Topic::Partition& response) {
    if (!response.aborted_transactions) return;
    for (const auto& aborted : *response.aborted_transactions)
      firsts_.emplace(aborted.producer_id, aborted.first_offset);
  }

  // Returns whether `batch` holds aborted records. A control batch ends its producer's transaction.
  bool includes(const protocol::BatchView& batch) {
    const auto begin = firsts_.lower_bound({batch.producer_id(), INT64_MIN});
    const auto end = firsts_.upper_bound({batch.producer_id(), batch.last_offset()});
    if (!batch.is_control()) return batch.is_transactional() && begin != end;
    firsts_.erase(begin, end);
    return false;
  }

 private:
  // The producer id and the first offset of each aborted transaction.
  std::set<std::pair<std::int64_t, std::int64_t>> firsts_;
};

/// A hash of the checksums of the purged batches that one pass has read, or 0 if there were none.
using PurgeDigest = std::uint64_t;

/// Returns whether the log must keep the records of this aborted batch. Without compaction they
/// belong to the log, and read_uncommitted consumers see them. But a log that was compacted earlier
/// may no longer know that they were aborted, and would then serve them as committed.
bool keeps_aborted(const PartitionLog& log, const protocol::BatchView& batch) {
  const replication::TransactionIndex& transactions = log.producers().transactions();
  return !log.config().compaction &&
         transactions.aborted_at(batch.producer_id(), batch.last_offset()) != nullptr;
}

/// Calls `visit` for the other replica's batches from `begin` to `end`. Aborted batches that the
/// log does not keep are emptied first.
Result<PurgeDigest> read_copy(const PartitionLog& log, const ReadCommitted& read,
                              std::int64_t begin, std::int64_t end, const VisitBatch& visit) {
  PurgeDigest digest = 0;
  for (std::int64_t offset = begin; offset < end;) {
    const auto response = TRY(read(offset));
    if (response.records.empty())
      return Error(Errc::not_found, "the other replica does not know all of it to be stable");

    AbortedBatches aborted(response);
    for (Slice rest = response.records.joined(); !rest.empty() && offset < end;) {
      maybe_yield();
      TRY(read_batch_header(rest));
      const protocol::BatchView given = TRY(protocol::BatchView::parse(rest));
      const protocol::BatchView batch = compaction::clipped(given, offset, end);
      // The batch must continue at `offset`. It may begin earlier only at the log start.
      const bool follows = batch.base_offset() == offset ||
                           (batch.base_offset() < offset && offset <= log.log_start());
      const bool fits = follows && offset < batch.next_offset() && batch.next_offset() <= end;
      if (!given.crc_matches() || !fits ||
          log.epochs().epoch_at(batch.last_offset()) != batch.partition_leader_epoch()) {
        return Error(Errc::malformed, "not the batches that were written here");
      }

      if (batch.is_purged())
        digest = mix64(digest ^ batch.crc(), static_cast<std::uint64_t>(offset) + 1) | 1;
      const bool is_dropped = aborted.includes(batch) && !keeps_aborted(log, batch);
      TRY(visit(is_dropped ? compaction::emptied(batch, false) : batch));
      rest = rest.from(given.size());
      offset = batch.next_offset();
    }
  }
  return digest;
}

/// Returns the offset at which the copy must end. Closes the active segment if the copy includes
/// it.
std::int64_t close_for_copy(PartitionLog& log, std::int64_t damaged_offset) {
  SegmentPtr last;
  for (const SegmentPtr& segment : log.segments().all()) {
    if (segment->base_offset <= damaged_offset || segment->purged) last = segment;
  }
  if (last == log.segments().active()) log.close_active_segment();
  const auto next = std::ranges::find(log.segments().all(), last) + 1;
  return next == log.segments().all().end() ? INT64_MAX : (*next)->base_offset;
}

}  // namespace

// The other replica may purge records during the copy. So this function reads the range twice, and
// both passes must see the same purged batches.
Result<> recopy(Partition& partition, std::int64_t damaged_offset, const ReadCommitted& read) {
  constexpr std::size_t write_bytes = 256 << 10;
  const Edit<PartitionLog> edit = partition.edit_log();
  PartitionLog& log = *edit;
  return LogRewrite::run(log, write_bytes, [&](LogRewrite& rewrite) -> Result<> {
    if (partition.being_cut() || damaged_offset < log.log_start() ||
        damaged_offset >= log.written_end()) {
      return Error(Errc::closed, "the log was cut or trimmed");
    }

    const std::int64_t end = close_for_copy(log, damaged_offset);
    if (end > log.last_stable_offset(partition.high_watermark()))
      return Error(Errc::not_found, "the segment is not stable yet");
    std::int64_t begin =
        std::max(log.segments().holding(damaged_offset)->base_offset, log.log_start());
    TRY(rewrite.begin(end, log.log_start()));

    const VisitBatch look = [&](const protocol::BatchView&) { return rewrite.check(); };
    PurgeDigest before = TRY(read_copy(log, read, begin, end, look));
    // If the other replica has purged records in this range, copy from the log start (see
    // recopy.h).
    if (before != 0 && begin > log.log_start()) {
      begin = log.log_start();
      before = TRY(read_copy(log, read, begin, end, look));
    }

    const VisitBatch add = [&](const protocol::BatchView& batch) { return rewrite.add(batch); };
    if (TRY(read_copy(log, read, begin, end, add)) != before)
      return Error(Errc::not_found, "the other replica has purged meanwhile");
    return rewrite.install(true);
  });
}

}  // namespace faultline
