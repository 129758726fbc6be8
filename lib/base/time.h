// Defines two incompatible time types. `Time` is monotonic and orders the events of one node.
// `WallTime` is used for record timestamps. Neither has a now(), so all code must get the time from
// a `Clock` (runtime/env.h), which can be simulated.
#pragma once

#include <chrono>
#include <cstdint>

namespace faultline {

using Duration = std::chrono::nanoseconds;

struct MonotonicTimeline {
  using duration = Duration;
  using rep = duration::rep;
  using period = duration::period;
  using time_point = std::chrono::time_point<MonotonicTimeline, Duration>;
  static constexpr bool is_steady = true;
};

struct WallTimeline {
  using duration = Duration;
  using rep = duration::rep;
  using period = duration::period;
  using time_point = std::chrono::time_point<WallTimeline, Duration>;
  static constexpr bool is_steady = false;
};

using Time = MonotonicTimeline::time_point;
using WallTime = WallTimeline::time_point;

/// A deadline that never comes.
inline constexpr Time no_deadline = Time::max();

/// Milliseconds since 1970, the unit of every Kafka timestamp.
constexpr std::int64_t to_unix_ms(WallTime time) {
  return std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch()).count();
}

/// Returns `time + delay`, saturating at no_deadline.
constexpr Time after(Time time, Duration delay) {
  const bool overflows = time.time_since_epoch().count() >= 0 && delay >= no_deadline - time;
  return overflows ? no_deadline : time + delay;
}

using namespace std::chrono_literals;  // NOLINT(google-global-names-in-headers): 5ms reads better
                                       // than a constructor

}  // namespace faultline
