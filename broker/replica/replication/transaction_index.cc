#include "broker/replica/replication/transaction_index.h"

#include <algorithm>

namespace faultline::replication {

void TransactionIndex::begin(ProducerId producer_id, std::int64_t first_offset) {
  unstable_[first_offset] = {producer_id, first_offset, INT64_MAX};
}

void TransactionIndex::end(const EndedTransaction& transaction) {
  unstable_[transaction.first_offset] = transaction;
  first_by_marker_[transaction.marker_offset] = transaction.first_offset;
  if (transaction.aborted) aborted_.insert(transaction);
}

void TransactionIndex::watermark_reached(std::int64_t high_watermark) {
  while (!first_by_marker_.empty() && first_by_marker_.begin()->first < high_watermark) {
    unstable_.erase(first_by_marker_.begin()->second);
    first_by_marker_.erase(first_by_marker_.begin());
  }
}

void TransactionIndex::cut(std::int64_t end) {
  std::erase_if(unstable_, [&](const auto& item) { return item.second.marker_offset >= end; });
  first_by_marker_.erase(first_by_marker_.lower_bound(end), first_by_marker_.end());
  std::erase_if(aborted_,
                [&](const EndedTransaction& aborted) { return aborted.marker_offset >= end; });
}

void TransactionIndex::drop_before(std::int64_t log_start) {
  watermark_reached(log_start);
  std::erase_if(aborted_,
                [&](const EndedTransaction& aborted) { return aborted.marker_offset < log_start; });
}

std::int64_t TransactionIndex::last_stable_offset(std::int64_t high_watermark) const {
  for (const auto& [first_offset, transaction] : unstable_) {
    if (transaction.marker_offset >= high_watermark) return std::min(first_offset, high_watermark);
  }
  return high_watermark;
}

const EndedTransaction* TransactionIndex::aborted_at(ProducerId producer_id,
                                                     std::int64_t offset) const {
  const auto next = aborted_.lower_bound({producer_id, 0, offset});
  return next != aborted_.end() && next->producer_id == producer_id && next->first_offset <= offset
             ? &*next
             : nullptr;
}

std::set<ProducerId> TransactionIndex::unstable_producers() const {
  std::set<ProducerId> producers;
  for (const auto& [first_offset, transaction] : unstable_)
    producers.insert(transaction.producer_id);
  return producers;
}

std::vector<EndedTransaction> TransactionIndex::ended_below(std::int64_t end) const {
  std::vector<EndedTransaction> ended;
  for (const EndedTransaction& aborted : aborted_) {
    if (aborted.marker_offset < end) ended.push_back(aborted);
  }
  for (const auto& [first_offset, transaction] : unstable_) {
    if (!transaction.aborted && transaction.marker_offset < end) ended.push_back(transaction);
  }
  return ended;
}

}  // namespace faultline::replication
