#include "broker/compaction/record_filter.h"

#include <algorithm>

#include "broker/catalog/bugs.h"

namespace faultline::compaction {

RecordFilter::RecordFilter(const RecordFilterConfig& config,
                           const replication::ProducerStates& producers)
    : config_(config), keys_(config.map), mapped_end_(config.clean_end) {
  if (bug(bugs::compaction_forgets_producer)) return;  // Known bug: no producer counts as live.
  for (const auto& [id, entry] : producers.entries())
    live_.emplace_hint(live_.end(), id, LastBatches());
}

InputBatch look_up(const BatchView& batch, const replication::TransactionIndex& transactions) {
  return {batch, batch.is_transactional() &&
                     transactions.aborted_at(batch.producer_id(), batch.last_offset()) != nullptr};
}

// Returns whether the batch is the last one before the last stable offset. Committed data also
// counts as last if only its marker follows. This is because many clients commit the offset after
// their last record, rather than the offset after the marker.
// Requires: the batch is not aborted data.
bool RecordFilter::is_last(const BatchView& batch) const {
  const bool is_committed_data = batch.is_transactional() && !batch.is_control();
  return batch.next_offset() == config_.stable_end ||
         (is_committed_data && batch.next_offset() + 1 == config_.stable_end);
}

// The size limit is tripled because records can grow. If an earlier pass changed the batch's base
// timestamp, a record of seven bytes may have grown by up to nine bytes.
Result<protocol::RecordIterator> RecordFilter::records_of(const BatchView& batch) {
  protocol::RecordIterator records =
      TRY(protocol::RecordIterator::open(batch, 3 * protocol::decompressed_bytes_max_default));
  plain_bytes_read_ += records.plain_bytes();
  return records;
}

// --- the first reading ---

// Tracks each producer's last batches within this pass. The batches that the log remembers are not
// used, because batches past the end of the pass may still be truncated.
void RecordFilter::note_producer(const BatchView& batch) {
  const auto found = live_.find(batch.producer_id());
  if (found == live_.end()) return;
  LastBatches& last = found->second;
  if (batch.is_control()) {
    last.marker = batch.base_offset();
  } else {
    *std::shift_left(last.data.begin(), last.data.end(), 1) = batch.base_offset();
  }
}

Result<bool> RecordFilter::note(const InputBatch& found) {
  const BatchView& batch = found.batch;
  note_producer(batch);
  if (batch.next_offset() <= mapped_end_) return true;

  bool counts = !found.is_aborted;
  // Known bug: an aborted record causes the last committed record of its key to be removed.
  if (bug(bugs::aborted_record_supersedes)) counts = true;
  if (!batch.is_control() && counts) {
    protocol::RecordIterator records = TRY(records_of(batch));
    for (protocol::RawRecord record; TRY(records.next(record));) {
      const std::int64_t offset = records.offset_of(record);
      if (offset < mapped_end_ || !record.key || keys_.put(*record.key, offset)) continue;
      mapped_end_ = offset;
      return false;
    }
  }

  mapped_end_ = batch.next_offset();
  return true;
}

// --- the second reading ---

bool RecordFilter::holds_producer_state(const BatchView& batch) const {
  const auto found = live_.find(batch.producer_id());
  if (found == live_.end()) return false;
  return batch.base_offset() >=
         (batch.is_control() ? found->second.marker : found->second.data.front());
}

// Returns the batch's delete horizon, unless the batch extends past the clean end. Such a horizon
// came from another replica or from a failed pass, so this log may still have older records.
std::optional<std::int64_t> RecordFilter::own_horizon(const BatchView& batch) const {
  return batch.next_offset() <= config_.clean_end ? delete_horizon_of(batch) : std::nullopt;
}

bool RecordFilter::is_purge_due(const BatchView& batch, const Moment& moment) const {
  // Known bug: the pass that removes the older records removes the tombstone too.
  if (bug(bugs::tombstone_dropped_early)) return batch.next_offset() <= mapped_end_;
  return moment.may_purge && !is_last(batch) &&
         own_horizon(batch).value_or(INT64_MAX) <= moment.now_ms;
}

/// Returns the delete horizon for a batch that is kept, and updates `last_horizon_ms_`.
std::int64_t RecordFilter::keep_until(const BatchView& batch, const Moment& moment) {
  const std::int64_t horizon_ms =
      own_horizon(batch).value_or(moment.now_ms + config_.delete_retention_ms);
  // The last batch does not schedule another pass, because no pass could purge that batch.
  if (!is_last(batch)) last_horizon_ms_ = std::max(last_horizon_ms_, horizon_ms);
  return horizon_ms;
}

BatchView RecordFilter::without_records(const BatchView& batch, bool purged) const {
  if (holds_producer_state(batch)) return emptied(batch, purged);
  return filler(batch.base_offset(), batch.next_offset(), batch.partition_leader_epoch(),
                purged || batch.is_purged());
}

Result<BatchView> RecordFilter::apply(const InputBatch& found, const Moment& moment) {
  const BatchView& batch = found.batch;
  if (batch.base_offset() >= mapped_end_ || is_filler(batch)) return batch;
  if (batch.is_control()) return filter_marker(batch, moment);
  Result<BatchView> kept = batch;
  if (!found.is_aborted) {
    kept = filter_records(batch, moment);
  } else if (batch.next_offset() != config_.stable_end) {
    kept = without_records(batch, false);
  }
  if (kept && kept->is_transactional()) needs_marker_.insert(batch.producer_id());
  return kept;
}

/// Keeps a transaction marker while its transaction still has batches or the producer's state
/// depends on it. Otherwise treats the marker like a tombstone.
Result<BatchView> RecordFilter::filter_marker(const BatchView& batch, const Moment& moment) {
  const bool has_batches = needs_marker_.erase(batch.producer_id()) != 0;
  const bool needed = has_batches || holds_producer_state(batch);
  if (!needed && is_purge_due(batch, moment)) {
    ++purged_count_;
    return without_records(batch, true);
  }
  const std::optional<std::int64_t> horizon_ms =
      needed ? std::nullopt : std::optional(keep_until(batch, moment));
  if (horizon_ms == delete_horizon_of(batch)) return batch;
  const protocol::RecordIterator records = TRY(records_of(batch));
  return thinned(batch, records, {.keeps = {true}, .delete_horizon_ms = horizon_ms});
}

Result<BatchView> RecordFilter::filter_records(const BatchView& batch, const Moment& moment) {
  const protocol::RecordIterator all = TRY(records_of(batch));
  const bool purges = is_purge_due(batch, moment);
  Thinning thinning;
  std::int32_t values = 0;
  std::int32_t tombstones = 0;

  protocol::RecordIterator records = all;
  for (protocol::RawRecord record; TRY(records.next(record));) {
    const std::int64_t offset = records.offset_of(record);
    const std::int64_t newest = record.key ? std::max(keys_.newest(*record.key), offset) : -1;
    const bool is_newest = newest == offset || offset + 1 == config_.stable_end;
    if (is_newest) ++(record.value ? values : tombstones);
    thinning.keeps.push_back(is_newest && (record.value || !purges));
    if (config_.on_removed && record.key && !thinning.keeps.back())
      config_.on_removed(offset, newest);
  }

  if (tombstones > 0 && purges) {
    thinning.purged = true;
    purged_count_ += tombstones;
  } else if (tombstones > 0 && batch.next_offset() <= mapped_end_) {
    thinning.delete_horizon_ms = keep_until(batch, moment);
  }

  const std::int32_t kept = values + (purges ? 0 : tombstones);
  if (kept == 0) return without_records(batch, thinning.purged);
  if (kept == batch.count() && thinning.delete_horizon_ms == delete_horizon_of(batch)) return batch;
  return thinned(batch, all, thinning);
}

}  // namespace faultline::compaction
