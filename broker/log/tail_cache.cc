#include "broker/log/tail_cache.h"

#include <algorithm>

namespace faultline {
namespace {

// A cached batch may keep at most this multiple of its own size in memory. Copying every batch that
// shares a request with other batches would cost producers a tenth of their throughput.
constexpr std::size_t held_times_max = 4;

}  // namespace

Slice TailCache::add(std::int64_t base_offset, std::int64_t next_offset, Slice batch) {
  if (!entries_.empty()) ENSURE(entries_.back().next_offset == base_offset);
  const std::size_t size = batch.size();
  if (batch.held_bytes() / held_times_max > size) batch = Slice::copy_of(batch.bytes());
  entries_.push_back(
      {base_offset, next_offset, bytes_added_, batch,
       Counted(commons_, &LogCommons::cached_bytes, batch.held_bytes() + sizeof(Entry))});
  bytes_ += size;
  bytes_added_ += size;
  shrink();
  if (commons_ != nullptr) share_memory();
  return batch;
}

void TailCache::drop_oldest() {
  bytes_ -= entries_.front().batch.size();
  entries_.pop_front();
}

void TailCache::shrink() {
  while (bytes_ > bytes_max_) drop_oldest();
}

/// Marks this cache as the most recently written. Then evicts batches from the least recently
/// written caches until the broker is within its total limit.
void TailCache::share_memory() {
  std::list<TailCache*>& caches = commons_->caches;
  if (!position_) position_ = caches.insert(caches.end(), this);
  caches.splice(caches.end(), caches, *position_);
  while (commons_->cached_bytes.count > commons_->cached_bytes.max) {
    TailCache& coldest = *caches.front();
    coldest.entries_.empty() ? coldest.clear() : coldest.drop_oldest();
  }
}

void TailCache::set_limit(std::size_t bytes_max) {
  bytes_max_ = bytes_max;
  shrink();
}

void TailCache::truncate_from(std::int64_t end_offset) {
  while (!entries_.empty() && entries_.back().next_offset > end_offset) {
    bytes_ -= entries_.back().batch.size();
    bytes_added_ = entries_.back().bytes_before;
    entries_.pop_back();
  }
}

void TailCache::drop_below(std::int64_t offset) {
  while (!entries_.empty() && entries_.front().base_offset < offset) drop_oldest();
}

void TailCache::clear() {
  if (position_) commons_->caches.erase(*position_);
  position_.reset();
  entries_.clear();
  bytes_ = 0;
}

bool TailCache::holds(std::int64_t offset) const {
  return !entries_.empty() && offset >= entries_.front().base_offset &&
         offset < entries_.back().next_offset;
}

// Returns the first entry that ends after `offset`.
std::deque<TailCache::Entry>::const_iterator TailCache::find(std::int64_t offset) const {
  return std::upper_bound(
      entries_.begin(), entries_.end(), offset,
      [](std::int64_t wanted, const Entry& entry) { return wanted < entry.next_offset; });
}

std::uint64_t TailCache::bytes_between(std::int64_t offset, std::int64_t end) const {
  ENSURE(holds(offset));
  const auto following = find(end);
  const std::uint64_t total = following == entries_.end() ? bytes_added_ : following->bytes_before;
  return total - std::min(total, find(offset)->bytes_before);
}

ReadResult TailCache::read(std::int64_t offset, const ReadLimits& limits) const {
  ENSURE(holds(offset));
  auto entry = find(offset);
  ReadResult result;
  result.next_offset = offset;
  for (; entry != entries_.end() && entry->next_offset <= limits.upper_bound; ++entry) {
    const bool allowed_anyway = result.batches.empty() && limits.min_one_batch;
    if (entry->batch.size() > limits.max_bytes - std::min(result.bytes, limits.max_bytes) &&
        !allowed_anyway)
      break;
    result.batches.push_back(entry->batch);
    result.bytes += entry->batch.size();
    result.next_offset = entry->next_offset;
  }
  return result;
}

}  // namespace faultline
