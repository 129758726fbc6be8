#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/coordinator/group/offsets.h"

namespace faultline::group {
namespace {

constexpr std::size_t transaction_bytes = 256;

auto pending_of(auto& entry, std::int64_t producer_id) {
  return std::find_if(
      entry.pending.begin(), entry.pending.end(),
      [&](const Offsets::Pending& pending) { return pending.producer_id == producer_id; });
}

}  // namespace

std::size_t Offsets::bytes_of(const TopicPartition& partition, const OffsetValue& value,
                              std::int64_t producer_id) const {
  const std::size_t index = 224 + partition.topic.size();
  return (producer_id == no_transaction ? index : 2 * index) + group_id_bytes_ +
         value.metadata.size();
}

std::size_t Offsets::bytes_replaced(const TopicPartition& partition,
                                    std::int64_t producer_id) const {
  const Entry* entry = find(partition);
  if (entry == nullptr) return 0;
  if (producer_id == no_transaction)
    return entry->committed ? bytes_of(partition, *entry->committed, producer_id) : 0;
  const auto pending = pending_of(*entry, producer_id);
  return pending == entry->pending.end() ? 0 : bytes_of(partition, pending->value, producer_id);
}

const Offsets::Entry* Offsets::find(const TopicPartition& partition) const {
  const auto found = entries_.find(partition);
  return found == entries_.end() ? nullptr : &found->second;
}

void Offsets::commit(const TopicPartition& partition, Entry& entry, OffsetValue value) {
  if (entry.committed) bytes_ -= bytes_of(partition, *entry.committed, no_transaction);
  bytes_ += bytes_of(partition, value, no_transaction);
  // Unlike emplace(), operator= could keep the allocation of an earlier, longer string.
  entry.committed.emplace(std::move(value));
}

void Offsets::put(const TopicPartition& partition, OffsetValue value, std::int64_t producer_id) {
  Entry& entry = entries_[partition];
  if (producer_id == no_transaction) {
    for (Pending& pending : entry.pending) pending.superseded = true;
    return commit(partition, entry, std::move(value));
  }

  if (const auto earlier = pending_of(entry, producer_id); earlier != entry.pending.end()) {
    bytes_ -= bytes_of(partition, earlier->value, producer_id);
    entry.pending.erase(earlier);
  }
  bytes_ += bytes_of(partition, value, producer_id) +
            (transactions_.contains(producer_id) ? 0 : transaction_bytes);
  entry.pending.push_back({producer_id, std::move(value)});
  transactions_[producer_id].insert(partition);
}

bool Offsets::erase(const TopicPartition& partition) {
  const auto found = entries_.find(partition);
  if (found == entries_.end()) return false;
  bytes_ -= bytes_replaced(partition, no_transaction);
  for (const Pending& pending : found->second.pending) {
    bytes_ -= bytes_of(partition, pending.value, pending.producer_id);
    transactions_.at(pending.producer_id).erase(partition);
  }
  entries_.erase(found);
  return true;
}

void Offsets::end_transaction(std::int64_t producer_id, bool committed) {
  const auto transaction = transactions_.extract(producer_id);
  if (transaction.empty()) return;
  ENSURE(bytes_ >= transaction_bytes);
  bytes_ -= transaction_bytes;

  for (const TopicPartition& partition : transaction.mapped()) {
    Entry& entry = entries_.at(partition);
    const auto own = pending_of(entry, producer_id);
    ENSURE(own != entry.pending.end());
    bytes_ -= bytes_of(partition, own->value, producer_id);
    if (committed && !own->superseded) {
      for (auto earlier = entry.pending.begin(); earlier != own; ++earlier)
        earlier->superseded = true;
      commit(partition, entry, std::move(own->value));
    }
    entry.pending.erase(own);
    entry.pending.shrink_to_fit();
    if (!entry.committed && entry.pending.empty()) entries_.erase(partition);
  }
}

}  // namespace faultline::group
