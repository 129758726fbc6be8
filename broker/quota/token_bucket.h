// TokenBucket: how much of one quota is used. The bucket may go into debt: work is charged when its
// size is known, and the client then waits until the debt is paid (KIP-599).
//
// The state is the time at which the bucket will be full again (the generic cell rate algorithm,
// ITU-T I.371). So no refill timer is needed, and a full bucket can be discarded. All arithmetic
// uses integers, and never rounds in the client's favour.
#pragma once

#include <cstdint>

#include "base/time.h"

namespace faultline::quota {

/// Requires: rate > 0; both durations are between 0 and a year.
struct Limit {
  std::int64_t rate = 1;  // The rate in units per second.
  Duration burst{};       // A full bucket holds the units that accumulate during this time.
  Duration delay_max{};   // Debt that would take longer than this to repay is dropped.
};

/// Returns the number of units that `limit` allows in `time`, at most INT64_MAX. Requires: time >=
/// 0.
std::int64_t units_in(Duration time, const Limit& limit);

/// The limit may change between calls. Used units stay charged, and are repaid at the new rate
/// starting with the next charge.
/// Requires: `now` never goes back.
class TokenBucket {
 public:
  /// Requires: units >= 0. Returns: delay() after the charge.
  Duration charge(Time now, std::int64_t units, const Limit& limit);
  /// Charges only if delay() is at most `wait_max` afterwards. Returns: whether it has charged.
  bool try_charge(Time now, std::int64_t units, const Limit& limit, Duration wait_max);

  /// Returns the time needed to repay the debt, or 0 if there is no debt.
  Duration delay(Time now, const Limit& limit) const;
  /// Returns the number of units that can be charged without debt.
  std::int64_t available(Time now, const Limit& limit) const;
  bool is_full(Time now) const { return full_at_ <= now; }

 private:
  Duration time_to_fill(Time now, const Limit& limit) const;

  Time full_at_ = Time::min();
  std::int64_t rate_ = 1;  // The rate at which full_at_ was computed.
};

}  // namespace faultline::quota
