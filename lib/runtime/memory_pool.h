// MemoryPool: a budget of bytes that many peers share, each through a MemoryAccount. Peers that use
// much memory wait, and peers that use little do not.
//
// - The first `own_bytes` of an account are always granted, and do not count against the pool.
// - Beyond that, an account must leave a multiple of its own usage free for other accounts (the
//   dynamic thresholds of Choudhury and Hahne, 1998). The waiter with the smallest need goes first.
// - A charge that grows in steps declares its remaining need. A step is granted only if the whole
//   remainder would fit (the banker's rule), so charges cannot deadlock.
// - A charge that is too large for these rules is granted once it is the pool's only charge.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "base/result.h"
#include "runtime/fiber.h"

namespace faultline {

class MemoryPool {
 public:
  explicit MemoryPool(std::int64_t capacity) : capacity_(capacity) {}
  MemoryPool(const MemoryPool&) = delete;
  MemoryPool& operator=(const MemoryPool&) = delete;

  std::int64_t capacity() const { return capacity_; }
  std::int64_t used() const { return used_; }

 private:
  friend class MemoryAccount;
  friend class MemoryCharge;
  void wake_next();

  const std::int64_t capacity_;
  std::int64_t used_ = 0;
  /// The key is the greatest used_ at which the fiber may continue.
  std::multimap<std::int64_t, Fiber*, std::greater<>> waiting_;
};

/// Tracks the bytes that one peer holds in a pool. At most one fiber at a time waits on an account.
class MemoryAccount {
 public:
  static constexpr std::int64_t own_bytes = 16 << 10;

  explicit MemoryAccount(MemoryPool& pool) : pool_(&pool) {}
  MemoryAccount(const MemoryAccount&) = delete;
  MemoryAccount& operator=(const MemoryAccount&) = delete;

  const MemoryPool& pool() const { return *pool_; }
  /// Returns whether this account holds pool memory while another account waits for memory.
  bool contended() const {
    return shared() > 0 && pool_->waiting_.size() > (waiter_ == nullptr ? 0U : 1U);
  }
  /// Moves the account and all its charges to another pool. Requires: no fiber waits for this
  /// account.
  void move_to(MemoryPool& pool);

 private:
  friend class MemoryCharge;
  std::int64_t shared() const { return held_ > own_bytes ? held_ - own_bytes : 0; }
  void change(std::int64_t bytes);

  MemoryPool* pool_;
  std::int64_t held_ = 0;
  Fiber* waiter_ = nullptr;
};

/// Holds bytes of an account, and releases them when destroyed. The account must outlive the
/// charge.
class MemoryCharge {
 public:
  /// Creates a charge without an account. It may only be assigned to.
  MemoryCharge() = default;
  explicit MemoryCharge(MemoryAccount& account) : account_(&account) {}
  MemoryCharge(MemoryCharge&& other) noexcept
      : account_(other.account_), bytes_(std::exchange(other.bytes_, 0)) {}
  MemoryCharge& operator=(MemoryCharge&& other) noexcept {
    std::swap(account_, other.account_);
    std::swap(bytes_, other.bytes_);
    return *this;
  }
  ~MemoryCharge() {
    if (bytes_ != 0) account_->change(-bytes_);
  }

  /// Adds `bytes` to the charge, if `bytes` plus `to_come` could be granted now.
  bool try_grow(std::size_t bytes, std::size_t to_come = 0);
  /// Suspends until try_grow() succeeds. Errors: cancelled.
  Result<> grow(std::size_t bytes, std::size_t to_come = 0);
  /// Replaces an estimate with the actual usage, which may be smaller or larger.
  void correct_to(std::size_t bytes);

 private:
  std::int64_t used_max(std::size_t more) const;

  MemoryAccount* account_ = nullptr;
  std::int64_t bytes_ = 0;
};

}  // namespace faultline
