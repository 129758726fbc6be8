#include "broker/quota/token_bucket.h"

#include <algorithm>

namespace faultline::quota {
namespace {

__extension__ using Wide = __int128;

constexpr std::int64_t ns_per_second = Duration(1s).count();

/// Returns a * b / limit.rate in nanoseconds, rounded up. The result is capped at the longest time
/// for which a bucket remembers a charge.
Duration scaled_time(std::int64_t a, std::int64_t b, const Limit& limit) {
  const Wide time = (static_cast<Wide>(a) * b + limit.rate - 1) / limit.rate;
  return Duration(
      static_cast<std::int64_t>(std::min<Wide>(time, (limit.burst + limit.delay_max).count())));
}

}  // namespace

std::int64_t units_in(Duration time, const Limit& limit) {
  return static_cast<std::int64_t>(
      std::min<Wide>(static_cast<Wide>(time.count()) * limit.rate / ns_per_second, INT64_MAX));
}

Duration TokenBucket::time_to_fill(Time now, const Limit& limit) const {
  return is_full(now) ? Duration() : scaled_time((full_at_ - now).count(), rate_, limit);
}

Duration TokenBucket::charge(Time now, std::int64_t units, const Limit& limit) {
  const Duration to_fill = time_to_fill(now, limit) + scaled_time(units, ns_per_second, limit);
  full_at_ = now + std::min(to_fill, limit.burst + limit.delay_max);
  rate_ = limit.rate;
  return std::max(full_at_ - now - limit.burst, Duration());
}

bool TokenBucket::try_charge(Time now, std::int64_t units, const Limit& limit, Duration wait_max) {
  TokenBucket charged = *this;
  if (charged.charge(now, units, limit) > wait_max) return false;
  *this = charged;
  return true;
}

Duration TokenBucket::delay(Time now, const Limit& limit) const {
  return std::max(time_to_fill(now, limit) - limit.burst, Duration());
}

std::int64_t TokenBucket::available(Time now, const Limit& limit) const {
  return units_in(std::max(limit.burst - time_to_fill(now, limit), Duration()), limit);
}

}  // namespace faultline::quota
