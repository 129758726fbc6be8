// Budgets: the token buckets of all clients for one kind of quota, in bounded memory.
//
// Under a default quota, each name has its own bucket, and peers can choose any client id. A full
// bucket carries no information, so a few full buckets are removed whenever a new name appears. If
// the memory limit is still reached, new names share one bucket per configured quota entity. So a
// peer cannot clear its debt by inventing names, and gains no more budget once the limit is
// reached.
#pragma once

#include <cstddef>
#include <map>

#include "broker/quota/precedence.h"
#include "broker/quota/token_bucket.h"

namespace faultline::quota {

class Budgets {
 public:
  /// The memory that a bucket uses in addition to the bytes of its names.
  static constexpr std::size_t bucket_bytes = 192;

  /// Beyond `bytes_max` there is at most one bucket for each entity that has a quota.
  explicit Budgets(std::size_t bytes_max) : bytes_max_(bytes_max) {}
  Budgets() : Budgets(8 << 20) {}
  Budgets(const Budgets&) = delete;
  Budgets& operator=(const Budgets&) = delete;

  /// The reference is valid until the next call.
  TokenBucket& bucket_of(const Rule& rule, Time now);
  std::size_t bytes() const { return bytes_; }

 private:
  using Buckets = std::map<metadata::QuotaEntity, TokenBucket, metadata::QuotaEntityOrder>;

  void forget_some(Time now);

  const std::size_t bytes_max_;
  Buckets buckets_;
  Buckets::iterator next_to_check_ = buckets_.end();
  std::size_t bytes_ = 0;
};

}  // namespace faultline::quota
