#include "checkers/invariants/derived_log.h"

#include <algorithm>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

void RebuiltLog::append(const StoredBatch& batch) {
  if (batches_.empty()) complete_from_ = batch.base_offset;
  if (batch.is_compacted) complete_from_ = batch.last_offset + 1;
  batches_.push_back(batch);
  if (batch.producer_id < 0) return;

  Producer& producer = producers_[batch.producer_id];
  producer.last = batches_.size() - 1;
  if (batch.first_sequence >= 0) producer.last_numbered = producer.last;
  if (batch.kind == StoredBatch::Kind::transactional && !batch.is_empty)
    open_.try_emplace(batch.producer_id, batch.base_offset);
  if (batch.kind < StoredBatch::Kind::commit) return;

  producer.last_marker = producer.last;
  if (const auto open = open_.extract(batch.producer_id))
    ended_.push_back({batch.producer_id, open.mapped(), batch.last_offset});
}

std::span<const StoredBatch> RebuiltLog::from(std::int64_t offset) const {
  const auto is_below = [&](const StoredBatch& batch) { return batch.last_offset < offset; };
  return {std::partition_point(batches_.begin(), batches_.end(), is_below), batches_.end()};
}

std::optional<Finding> RebuiltLog::check_accepted(const StoredBatch& batch,
                                                  std::int64_t log_start) const {
  const auto producer = producers_.find(batch.producer_id);
  if (producer == producers_.end() || batch.is_compacted) return std::nullopt;
  const auto known = [&](std::optional<std::size_t> index) {
    const bool is_known =
        index && batches_[*index].base_offset >= std::max(log_start, complete_from_);
    return is_known ? &batches_[*index] : nullptr;
  };
  const auto fenced = [&](std::string_view variant, const char* what, std::int64_t has,
                          std::int64_t had) {
    return finding_about({anomaly::fenced_batch_appended, variant}, partition_,
                         "{} has appended a batch of producer {} at offset {} with {} {}, after {}",
                         part::Node{node_}, batch.producer_id, part::Offset{batch.base_offset},
                         what, has, had);
  };

  const StoredBatch* const last = known(producer->second.last);
  if (last == nullptr) return std::nullopt;
  if (batch.epoch < last->epoch)
    return fenced("producer-epoch", "producer epoch", batch.epoch, last->epoch);

  const StoredBatch* const marker = known(producer->second.last_marker);
  if (batch.kind >= StoredBatch::Kind::commit && marker != nullptr &&
      batch.coordinator_epoch < marker->coordinator_epoch)
    return fenced("coordinator-epoch", "coordinator epoch", batch.coordinator_epoch,
                  marker->coordinator_epoch);

  const StoredBatch* const numbered = known(producer->second.last_numbered);
  if (batch.first_sequence < 0 || numbered == nullptr) return std::nullopt;
  const bool starts = numbered->epoch != batch.epoch || numbered->last_sequence == INT32_MAX;
  if (batch.first_sequence == (starts ? 0 : numbered->last_sequence + 1)) return std::nullopt;
  return fenced("sequence", starts ? "a new epoch and sequence" : "sequence", batch.first_sequence,
                numbered->last_sequence);
}

Finding RebuiltLog::differs(std::string_view variant, const Sentence& what) const {
  return finding_about({anomaly::derived_state_differs, variant}, partition_, "on {}, {}",
                       part::Node{node_}, what);
}

/// Returns the first offset of the oldest transaction that has no marker below `watermark`.
std::int64_t RebuiltLog::first_unstable(std::int64_t watermark) const {
  std::int64_t first = INT64_MAX;
  for (const auto& [producer, offset] : open_) first = std::min(first, offset);
  for (auto at = ended_.rbegin(); at != ended_.rend() && at->marker_offset >= watermark; ++at)
    first = std::min(first, at->first_offset);
  return first;
}

std::optional<Finding> RebuiltLog::check_stable(const Stable& held) const {
  const auto stable_at = [&](std::int64_t watermark) {
    return std::min(std::max(first_unstable(watermark), held.log_start), held.high_watermark);
  };
  const std::int64_t stable = held.last_stable_offset;
  const std::int64_t least = stable_at(held.high_watermark);
  const bool may_know_more = stable < complete_from_ || (stable == held.log_start && stable > 0);
  if (stable <= stable_at(std::max(held.committed, held.high_watermark)) &&
      (stable >= least || may_know_more))
    return std::nullopt;
  return differs(
      "last-stable-offset",
      say("the last stable offset is {} at high watermark {}, and the log's batches give {}",
          part::Offset{stable}, part::Offset{held.high_watermark}, part::Offset{least}));
}

std::optional<Finding> RebuiltLog::check_aborted(std::span<const StoredTransaction> held,
                                                 std::int64_t log_start) const {
  const auto wrong = [&](const StoredTransaction& one, const char* what) {
    return differs("aborted-transactions",
                   say("the transaction of producer {} from offset {} to {} {}", one.producer_id,
                       part::Offset{one.first_offset}, part::Offset{one.marker_offset}, what));
  };
  const auto is_aborted = [&](const StoredTransaction& one) {
    const std::span<const StoredBatch> rest = from(one.marker_offset);
    return !rest.empty() && rest.front().kind == StoredBatch::Kind::abort &&
           rest.front().producer_id == one.producer_id;
  };

  std::map<std::int64_t, std::int64_t> first_offsets;  // By the marker's offset.
  for (const StoredTransaction& one : held) {
    if (one.marker_offset < log_start) continue;
    // Compaction removes a marker only after the records of its transaction.
    if (!is_aborted(one) && one.marker_offset >= complete_from_)
      return wrong(one, "is listed as aborted, and the log has no such abort marker");
    first_offsets[one.marker_offset] = one.first_offset;
  }
  for (const StoredTransaction& one : ended_) {
    if (one.marker_offset <= log_start || !is_aborted(one)) continue;
    const auto listed = first_offsets.find(one.marker_offset);
    if (listed == first_offsets.end())
      return wrong(one, "is aborted in the log, and is not listed");
    const std::int64_t first = listed->second;
    if (first > std::max(one.first_offset, log_start) ||
        (first < one.first_offset && first >= complete_from_))
      return wrong(one, "is listed with another first offset");
  }
  return std::nullopt;
}

std::optional<Finding> RebuiltLog::check_epochs(std::span<const EpochMark> held,
                                                std::int64_t log_start) const {
  std::int32_t epoch = -1;
  for (const StoredBatch& batch : from(log_start)) {
    const std::int64_t offset = std::max(batch.base_offset, log_start);
    for (; !held.empty() && held.front().start <= offset; held = held.subspan(1))
      epoch = held.front().epoch;
    if (epoch == batch.leader_epoch) continue;
    return differs("leader-epochs",
                   say("the batch at offset {} has leader epoch {}, and the epoch cache says {}",
                       part::Offset{offset}, batch.leader_epoch, epoch));
  }
  return std::nullopt;
}

std::optional<Finding> RebuiltLog::check_index(const SegmentIndex& held) const {
  std::span<const IndexEntry> entries = held.entries;
  std::int64_t newest_ms = -1;
  for (const StoredBatch& batch : from(held.begin)) {
    if (batch.base_offset >= held.end) break;
    const bool matches = !entries.empty() && entries.front().offset == batch.base_offset &&
                         entries.front().position == batch.position &&
                         entries.front().newest_before_ms == newest_ms;
    if (matches) entries = entries.subspan(1);
    newest_ms = std::max(newest_ms, batch.newest_ms);
  }
  if (!entries.empty())
    return differs("index", say("the index entry for offset {} matches no batch of its segment",
                                part::Offset{entries.front().offset}));
  if (newest_ms == held.newest_ms) return std::nullopt;
  return differs(
      "time-index",
      say("the newest timestamp of the segment at offset {} is {}, and its index says {}",
          part::Offset{held.begin}, newest_ms, held.newest_ms));
}

std::optional<Finding> RebuiltLog::check_cached(const StoredBatch& held) const {
  const std::span<const StoredBatch> rest = from(held.base_offset);
  if (!rest.empty() && static_cast<const NumberedBatch&>(rest.front()) == held &&
      rest.front().leader_epoch == held.leader_epoch && rest.front().bytes == held.bytes)
    return std::nullopt;
  return differs("cache", say("the cache has another batch at offset {} than the file",
                              part::Offset{held.base_offset}));
}

}  // namespace faultline::checkers
