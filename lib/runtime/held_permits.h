// HeldPermits: owns permits that were acquired from a semaphore, and releases them when it is
// destroyed.
#pragma once

#include <cstdint>
#include <utility>

#include "runtime/sync.h"

namespace faultline {

/// Releases its permits when it is destroyed.
class HeldPermits {
 public:
  HeldPermits() = default;
  HeldPermits(Semaphore& semaphore, std::uint64_t count) : semaphore_(&semaphore), count_(count) {}
  HeldPermits(HeldPermits&& other) noexcept
      : semaphore_(std::exchange(other.semaphore_, nullptr)),
        count_(std::exchange(other.count_, 0)) {}
  HeldPermits& operator=(HeldPermits&& other) noexcept {
    std::swap(semaphore_, other.semaphore_);
    std::swap(count_, other.count_);
    return *this;
  }
  ~HeldPermits() {
    if (semaphore_ != nullptr) semaphore_->release(count_);
  }

 private:
  Semaphore* semaphore_ = nullptr;
  std::uint64_t count_ = 0;
};

}  // namespace faultline
