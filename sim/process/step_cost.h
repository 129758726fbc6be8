// StepCost computes how much simulated time a program's work takes. It counts steps, and never
// measures real time.
//
// A step is a system call that interacts with another thread or with the world. While the program
// does useful work, a step costs about as much as on Linux. But a program may also busy-poll
// through an outage of several minutes, which would take too long to simulate. So the cost of
// unproductive steps keeps growing.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/time.h"

namespace faultline::sim::process {

class StepCost {
 public:
  /// Counts a step. Returns: its time.
  Duration next() {
    const std::int64_t surplus =
        std::max({++polls_ - free_polls, ++steps_ - free_steps, std::int64_t{0}});
    return std::min(time_min + surplus / steps_per_microsecond * 1us, time_max);
  }

  /// Returns: the extra cost of a step if the program has only read its clock since the previous
  /// step.
  /// librdkafka waits in that way for the last millisecond of each timeout.
  Duration next_clock_loop() {
    clock_loop_time_ = steps_ == last_clock_step_ + 1
                           ? std::min(4 * clock_loop_time_ + time_min, clock_loop_time_max)
                           : Duration{};
    last_clock_step_ = steps_;
    return clock_loop_time_;
  }

  /// Called when bytes have moved, or one thread has woken another.
  void on_work() { polls_ = std::max<std::int64_t>(polls_ - steps_per_work, 0); }
  /// Called when the program has read a file or started a program. A polling loop may occasionally
  /// do that too, so only some steps are deducted.
  void on_load() {
    polls_ = std::max<std::int64_t>(polls_ - free_polls, 0);
    steps_ = std::max<std::int64_t>(steps_ - free_polls, 0);
  }
  /// Called when all threads wait.
  void reset() { *this = {}; }

 private:
  static constexpr Duration time_min = 2us;
  static constexpr Duration time_max = 5ms;
  static constexpr Duration clock_loop_time_max = 250us;
  static constexpr std::int64_t steps_per_microsecond = 16;
  static constexpr std::int64_t steps_per_work = 8;
  static constexpr std::int64_t free_polls = 1000;
  /// This limit is needed because two threads may also wake each other forever.
  static constexpr std::int64_t free_steps = 500'000;

  std::int64_t polls_ = 0;  // The number of steps that did no useful work.
  std::int64_t steps_ = 0;
  std::int64_t last_clock_step_ = 0;
  Duration clock_loop_time_{};
};

}  // namespace faultline::sim::process
