// Pacer keeps background work from delaying the requests that use the same thread and disk.
//
// maybe_yield() alone lets work run for a millisecond, which is many times longer than a produce
// request takes. So the work lets other fibers run every few microseconds. When those fibers keep
// the thread for long, the work's next turn is longer in proportion: a busy broker writes the most,
// and must not stop compacting.
#pragma once

#include <algorithm>
#include <cstdint>

#include "runtime/clock.h"
#include "runtime/sync.h"

namespace faultline {

class Pacer {
 public:
  /// Requires: bytes_per_second > 0.
  Pacer(Clock& clock, std::int64_t bytes_per_second)
      : clock_(clock), bytes_per_second_(bytes_per_second), paid_until_(clock.now()) {}

  /// Call after each small step, with the number of bytes that the step has read or written. May
  /// suspend. Errors: cancelled.
  Result<> step(std::size_t bytes) {
    const Time now = clock_.now();
    paid_until_ = std::max(paid_until_, now - burst) +
                  Duration(1s) * static_cast<std::int64_t>(bytes) / bytes_per_second_;
    if (paid_until_ > now + burst) return sleep_until(paid_until_);
    if (now < turn_ends_) return {};
    for (int turn = 0; turn < turns_of_a_request; ++turn) TRY(yield());
    const Time back = clock_.now();
    turn_ends_ = back + std::clamp<Duration>((back - now) / 8, 2us, 1ms);
    return {};
  }

 private:
  static constexpr Duration burst = 10ms;
  // A request passes through several fibers, and should not wait for a step of background work
  // before each fiber.
  static constexpr int turns_of_a_request = 6;

  Clock& clock_;
  const std::int64_t bytes_per_second_;
  Time paid_until_;
  Time turn_ends_{};
};

}  // namespace faultline
