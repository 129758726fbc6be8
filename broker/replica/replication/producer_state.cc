#include "broker/replica/replication/producer_state.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/sequence.h"
#include "broker/catalog/bugs.h"

namespace faultline::replication {

void ProducerEntry::remember(const RememberedBatch& batch) {
  if (count_ == remembered_batches) {
    std::move(batches_.begin() + 1, batches_.end(), batches_.begin());
    --count_;
  }
  batches_[count_++] = batch;
}

bool ProducerEntry::operator==(const ProducerEntry& other) const {
  return epoch == other.epoch && last_offset == other.last_offset &&
         transaction_start == other.transaction_start && last_marker == other.last_marker &&
         unnumbered_ms == other.unnumbered_ms && std::ranges::equal(batches(), other.batches());
}

ProducerVerdict ProducerStates::check(const ProducerBatch& batch) const {
  const auto found = entries_.find(batch.producer_id);
  if (found == entries_.end()) return AcceptBatch{};
  const ProducerEntry& entry = found->second;
  if (batch.epoch < entry.epoch) return ProducerError::invalid_producer_epoch;

  const bool same_epoch = batch.epoch == entry.epoch;
  bool may_be_retry = same_epoch;
  // Known bug: without the remembered batches, a retried batch looks out of order.
  if (bug(bugs::redpanda_3039)) may_be_retry = false;
  if (may_be_retry) {
    for (const RememberedBatch& known : entry.batches()) {
      const bool same = known.first_sequence == batch.first_sequence &&
                        known.last_sequence == batch.last_sequence;
      if (same) return DuplicateBatch{known};
    }
  }

  if (entry.transaction_start && !batch.transactional) return ProducerError::transaction_open;
  const bool starts = !same_epoch || entry.batches().empty();
  const std::int32_t expected =
      starts ? 0 : sequence_after(entry.batches().back().last_sequence, 1);
  if (batch.first_sequence != expected) return ProducerError::out_of_order_sequence;
  return AcceptBatch{};
}

void ProducerStates::appended(const ProducerBatch& batch, Time now) {
  ENSURE(batch.producer_id >= 0);
  const auto [iterator, fresh] = entries_.try_emplace(batch.producer_id);
  ProducerEntry& entry = iterator->second;
  undo_.push_back({batch.last_offset, batch.producer_id,
                   fresh ? std::nullopt : std::optional(entry), batch.epoch, batch.first_sequence,
                   batch.last_sequence});

  if (entry.epoch != batch.epoch) {
    entry.epoch = batch.epoch;
    entry.forget_batches();
  }
  entry.last_offset = batch.last_offset;
  if (batch.marker || batch.first_sequence < 0) {
    entry.unnumbered_ms = batch.timestamp_ms;
  } else {
    entry.remember({batch.first_sequence, batch.last_sequence, batch.base_offset, batch.last_offset,
                    batch.timestamp_ms});
  }

  if (batch.marker) {
    if (entry.transaction_start)
      transactions_.end(
          {batch.producer_id, *entry.transaction_start, batch.last_offset, batch.aborts});
    entry.transaction_start.reset();
    entry.last_marker = batch.source;
  } else if (batch.transactional && !entry.transaction_start) {
    entry.transaction_start = batch.base_offset;
    transactions_.begin(batch.producer_id, batch.base_offset);
  }

  last_seen_[batch.producer_id] = now;
}

void ProducerStates::settle(std::int64_t offset) {
  while (!undo_.empty() && undo_.front().last_offset < offset) undo_.pop_front();
}

std::vector<ProducerBatch> ProducerStates::numbered_from(std::int64_t end) const {
  std::vector<ProducerBatch> batches;
  for (auto undo = undo_.rbegin(); undo != undo_.rend() && undo->last_offset >= end; ++undo) {
    if (undo->first_sequence >= 0)
      batches.push_back(
          {undo->producer_id, undo->epoch, undo->first_sequence, undo->last_sequence});
  }
  return batches;
}

std::vector<ProducerId> ProducerStates::take_back(std::int64_t end) {
  while (!undo_.empty() && undo_.back().last_offset >= end) {
    const Undo undo = undo_.back();
    undo_.pop_back();
    if (undo.before.has_value()) {
      entries_[undo.producer_id] = *undo.before;
    } else {
      entries_.erase(undo.producer_id);
      last_seen_.erase(undo.producer_id);
    }
  }

  std::vector<ProducerId> lost;
  for (const auto& [id, entry] : entries_) {
    if (entry.last_offset >= end) lost.push_back(id);
  }
  for (const ProducerId id : lost) {
    entries_.erase(id);
    last_seen_.erase(id);
  }

  transactions_.cut(end);
  index_open_transactions();
  return lost;
}

void ProducerStates::index_open_transactions() {
  for (const auto& [id, entry] : entries_) {
    if (entry.transaction_start) transactions_.begin(id, *entry.transaction_start);
  }
}

const ProducerEntry* ProducerStates::find(ProducerId id) const {
  const auto found = entries_.find(id);
  return found == entries_.end() ? nullptr : &found->second;
}

void ProducerStates::expire(Time now, Duration age) {
  // A marker above the high watermark may be truncated away, which reopens its transaction.
  const std::set<ProducerId> unstable = transactions_.unstable_producers();
  std::erase_if(entries_, [&](const auto& item) {
    const ProducerId id = item.first;
    const bool old = now - last_seen_[id] >= age && !unstable.contains(id);
    if (old) last_seen_.erase(id);
    return old;
  });
}

ProducerEntries ProducerStates::entries_at(std::int64_t offset) const {
  ProducerEntries entries = entries_;
  for (auto undo = undo_.rbegin(); undo != undo_.rend() && undo->last_offset >= offset; ++undo) {
    if (undo->before.has_value()) {
      entries[undo->producer_id] = *undo->before;
    } else {
      entries.erase(undo->producer_id);
    }
  }
  return entries;
}

void ProducerStates::put(ProducerId id, const ProducerEntry& entry, Time now) {
  entries_[id] = entry;
  if (entry.transaction_start) transactions_.begin(id, *entry.transaction_start);
  last_seen_[id] = now;
}

void ProducerStates::restore(ProducerEntries entries, Time now,
                             std::span<const EndedTransaction> ended) {
  entries_ = std::move(entries);
  undo_.clear();
  last_seen_.clear();
  for (const auto& [id, entry] : entries_) last_seen_[id] = now;
  transactions_ = {};
  for (const EndedTransaction& transaction : ended) transactions_.end(transaction);
  index_open_transactions();
}

}  // namespace faultline::replication
