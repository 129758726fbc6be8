#include "runtime/memory_pool.h"

#include <algorithm>

#include "base/check.h"
#include "runtime/sync.h"

namespace faultline {
namespace {

// An account must leave `times_left_free` times its own usage free in the pool, but never more than
// 1/`part_left_free` of the pool.
constexpr std::int64_t times_left_free = 16;
constexpr std::int64_t part_left_free = 4;

}  // namespace

void MemoryPool::wake_next() {
  if (!waiting_.empty() && used_ <= waiting_.begin()->first) wake(*waiting_.begin()->second);
}

void MemoryAccount::change(std::int64_t bytes) {
  const std::int64_t before = shared();
  held_ += bytes;
  pool_->used_ += shared() - before;
  if (bytes >= 0) return;
  // The account now has to leave less memory free, so its waiter may be able to proceed.
  if (waiter_ != nullptr) wake(*waiter_);
  pool_->wake_next();
}

void MemoryAccount::move_to(MemoryPool& pool) {
  ENSURE(waiter_ == nullptr);
  const std::int64_t held = held_;
  change(-held);
  pool_ = &pool;
  change(held);
}

/// Returns the highest pool usage at which this charge may still grow by `more`.
std::int64_t MemoryCharge::used_max(std::size_t more) const {
  const auto wanted = static_cast<std::int64_t>(more);
  const std::int64_t then_held = account_->held_ + wanted;
  if (then_held <= MemoryAccount::own_bytes) return INT64_MAX;
  const std::int64_t capacity = account_->pool_->capacity_;
  const std::int64_t left_free = std::min(times_left_free * then_held, capacity / part_left_free);
  return std::max(capacity - wanted - left_free, std::min(bytes_, account_->shared()));
}

bool MemoryCharge::try_grow(std::size_t bytes, std::size_t to_come) {
  if (account_->pool_->used_ > used_max(bytes + to_come)) return false;
  correct_to(static_cast<std::size_t>(bytes_) + bytes);
  return true;
}

Result<> MemoryCharge::grow(std::size_t bytes, std::size_t to_come) {
  struct Waiting {
    MemoryAccount& account;
    decltype(MemoryPool::waiting_)::iterator iterator;
    ~Waiting() {
      account.waiter_ = nullptr;
      account.pool_->waiting_.erase(iterator);
      account.pool_->wake_next();
    }
  };

  for (bool granted = try_grow(bytes, to_come); !granted;) {
    ENSURE(account_->waiter_ == nullptr);
    account_->waiter_ = Fiber::current();
    const Waiting waiting{
        *account_, account_->pool_->waiting_.emplace(used_max(bytes + to_come), Fiber::current())};
    TRY(to_result(park()));
    granted = try_grow(bytes, to_come);
  }
  return {};
}

void MemoryCharge::correct_to(std::size_t bytes) {
  const std::int64_t before = std::exchange(bytes_, static_cast<std::int64_t>(bytes));
  account_->change(bytes_ - before);
}

}  // namespace faultline
