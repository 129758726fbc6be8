// Metrics over the recent past, in constant memory and without a timer. Kafka reports latencies and
// idle time in this way, and its dashboards expect that.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/time.h"
#include "runtime/tasks.h"

namespace faultline::monitor {

/// The recent past covers between one and two windows.
inline constexpr Duration recent_window = 30s;

/// A histogram of the durations in the current window and the previous window.
class RecentLatencies {
 public:
  /// Requires: `now` never decreases between calls.
  void add(Time now, Duration latency);
  /// Returns the `per_mille` / 1000 quantile of the recent durations, or nothing if there are none.
  /// The result is too high by at most an eighth plus a microsecond. Durations above an hour count
  /// as about an hour.
  std::optional<Duration> quantile(Time now, std::uint32_t per_mille);

 private:
  void move_window(Time now);

  /// There are 8 buckets for each power of two, up to 2^32 microseconds.
  using Buckets = std::array<std::uint32_t, 240>;
  Buckets present_{};
  Buckets previous_{};
  Time present_ends_ = Time::min();
};

/// The ratio between the recent increases of two growing sums, for a caller that reads it
/// periodically.
class RecentRatio {
 public:
  explicit RecentRatio(Time now) : older_{now}, newer_{now} {}

  /// Both sums start at 0. Returns: 0 if the divisor has not grown. If calls are rare, the result
  /// covers the time since the last call.
  double read(Time now, std::int64_t dividend, std::int64_t divisor);

 private:
  struct Reading {
    Time at;
    std::int64_t dividend = 0;
    std::int64_t divisor = 0;
  };

  Reading older_;
  Reading newer_;
};

/// The longest step of the recent past, for a caller that reads it periodically.
class RecentLongestStep {
 public:
  /// `latest` is the longest step since the last call, and counts as if it had just happened.
  Tasks::Step read(Time now, const Tasks::Step& latest);

 private:
  Tasks::Step present_;
  Tasks::Step previous_;
  Time present_ends_ = Time::min();
};

}  // namespace faultline::monitor
