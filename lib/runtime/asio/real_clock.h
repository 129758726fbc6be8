// The machine's clocks.
#pragma once

#include <chrono>
#include <ctime>

#include "runtime/clock.h"

namespace faultline {

inline Time machine_now() { return Time(std::chrono::steady_clock::now().time_since_epoch()); }

inline Duration thread_processor_time() {
  timespec time{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + Duration(time.tv_nsec);
}

class RealClock final : public Clock {
 public:
  Time now() const override { return machine_now(); }
  WallTime wall_now() const override {
    return WallTime(std::chrono::system_clock::now().time_since_epoch());
  }
};

}  // namespace faultline
