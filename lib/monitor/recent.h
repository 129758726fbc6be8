// Figures of the recent past, in constant memory and without a timer. Kafka reports latencies and idle time in this way, and its
// dashboards expect that.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/time.h"

namespace faultline::monitor {

/// The recent past is between one and two of these long.
inline constexpr Duration recent_window = 30s;

/// A histogram of the durations in the present window and the one before it.
class RecentLatencies {
 public:
  /// Requires: `now` does not go back.
  void add(Time now, Duration latency);
  /// The duration that `per_mille` thousandths of the recent ones do not exceed; nothing if there are none. It is too long by at
  /// most an eighth and a microsecond. Durations above an hour count as about an hour.
  std::optional<Duration> quantile(Time now, std::uint32_t per_mille);

 private:
  void move_window(Time now);

  using Buckets = std::array<std::uint32_t, 240>;  // 8 for each power of two of microseconds, up to 2^32
  Buckets present_{};
  Buckets previous_{};
  Time present_ends_ = Time::min();
};

/// The quotient of what two growing sums have recently gained, for a reader that comes from time to time.
class RecentRatio {
 public:
  explicit RecentRatio(Time now) : older_{now}, newer_{now} {}

  /// Both sums began at 0. Returns: 0 if the divisor has not grown. If calls are rare, the past is the time since the last call.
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

}  // namespace faultline::monitor
