#include "broker/quota/budgets.h"

#include <utility>

namespace faultline::quota {
namespace {

// The number of buckets that are checked for removal for each new name. A value above one removes
// buckets faster than they are created.
constexpr int checks_per_name = 8;

metadata::QuotaEntity copy_of(const metadata::QuotaEntityView& view) {
  const auto name = [&](std::size_t part) {
    return metadata::QuotaName{view[part].first, std::string(view[part].second)};
  };
  return {name(0), name(1), name(2)};
}

}  // namespace

TokenBucket& Budgets::bucket_of(const Rule& rule, Time now) {
  if (const auto own = buckets_.find(rule.owner); own != buckets_.end()) return own->second;
  forget_some(now);
  metadata::QuotaEntity key = copy_of(rule.owner);
  // If the memory limit is reached, the client shares the bucket of the quota's entity.
  if (bytes_ + bucket_bytes + key.name_bytes() > bytes_max_) key = copy_of(rule.entity);
  const auto [iterator, is_new] = buckets_.try_emplace(std::move(key));
  if (is_new) bytes_ += bucket_bytes + iterator->first.name_bytes();
  return iterator->second;
}

void Budgets::forget_some(Time now) {
  for (int checks = 0; checks < checks_per_name && !buckets_.empty(); ++checks) {
    if (next_to_check_ == buckets_.end()) next_to_check_ = buckets_.begin();
    const auto checked = next_to_check_++;
    if (!checked->second.is_full(now)) continue;
    bytes_ -= bucket_bytes + checked->first.name_bytes();
    buckets_.erase(checked);
  }
}

}  // namespace faultline::quota
