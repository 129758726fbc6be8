#include "monitor/recent.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace faultline::monitor {
namespace {

constexpr unsigned fraction_bits = 3;
constexpr std::size_t buckets_per_doubling = 1 << fraction_bits;

/// The first 16 buckets are one microsecond wide. After them, the width doubles every 8 buckets.
std::size_t bucket_of(Duration latency) {
  const auto microseconds =
      static_cast<std::uint32_t>(std::clamp<std::int64_t>(latency / 1us, 0, UINT32_MAX));
  const auto shift = static_cast<unsigned>(std::bit_width(microseconds >> (fraction_bits + 1)));
  return shift * buckets_per_doubling + (microseconds >> shift);
}

Duration end_of_bucket(std::size_t bucket) {
  const std::size_t shift = std::max<std::size_t>(bucket / buckets_per_doubling, 1) - 1;
  return std::chrono::microseconds((bucket - shift * buckets_per_doubling + 1) << shift);
}

}  // namespace

void RecentLatencies::add(Time now, Duration latency) {
  if (now >= present_ends_) [[unlikely]]
    move_window(now);
  ++present_[bucket_of(latency)];
}

void RecentLatencies::move_window(Time now) {
  const bool is_next = now < present_ends_ + recent_window;
  previous_ = is_next ? present_ : Buckets{};
  present_ = {};
  present_ends_ = (is_next ? present_ends_ : now) + recent_window;
}

std::optional<Duration> RecentLatencies::quantile(Time now, std::uint32_t per_mille) {
  if (now >= present_ends_) move_window(now);
  std::uint64_t total = 0;
  for (std::size_t i = 0; i < present_.size(); ++i)
    total += std::uint64_t{present_[i]} + previous_[i];
  std::uint64_t seen = 0;
  for (std::size_t i = 0; i < present_.size(); ++i) {
    seen += std::uint64_t{present_[i]} + previous_[i];
    if (seen > 0 && seen * 1000 >= total * per_mille) return end_of_bucket(i);
  }
  return std::nullopt;
}

double RecentRatio::read(Time now, std::int64_t dividend, std::int64_t divisor) {
  if (now - newer_.at >= recent_window) older_ = std::exchange(newer_, {now, dividend, divisor});
  if (divisor == older_.divisor) return 0;
  return static_cast<double>(dividend - older_.dividend) /
         static_cast<double>(divisor - older_.divisor);
}

Tasks::Step RecentLongestStep::read(Time now, const Tasks::Step& latest) {
  if (now >= present_ends_) {
    previous_ = now < present_ends_ + recent_window ? present_ : Tasks::Step();
    present_ = {};
    present_ends_ = now + recent_window;
  }
  if (latest.length > present_.length) present_ = latest;
  return previous_.length > present_.length ? previous_ : present_;
}

}  // namespace faultline::monitor
