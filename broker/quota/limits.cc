#include "broker/quota/limits.h"

#include <algorithm>

namespace faultline::quota {
namespace {

// The maximum delay, even for a client that has avoided its delays by reconnecting repeatedly.
constexpr Duration longest_delay = 1h;

/// Converts a quota value to whole units per second. It uses a single multiplication, which IEEE
/// 754 rounds in the same way on every machine.
std::int64_t whole_rate(double value, std::int64_t units_per_value) {
  constexpr double rate_max = 0x1p62;
  return static_cast<std::int64_t>(
      std::clamp(value * static_cast<double>(units_per_value), 1.0, rate_max));
}

}  // namespace

Limit limit_of(metadata::QuotaKind kind, double value, const Windows& windows) {
  using metadata::QuotaKind;
  if (kind == QuotaKind::controller_mutation_rate)
    return {whole_rate(value, units_per_partition), windows.count * windows.size, longest_delay};
  // Kafka divides usage by the duration of its complete windows, so a client may use the quota for
  // that whole duration at once.
  const Duration burst = std::max(windows.count - 1, 1) * windows.size;
  if (kind == QuotaKind::request_percentage)
    return {whole_rate(value, Duration(1s).count() / 100), burst, windows.size};
  return {whole_rate(value, 1), burst, longest_delay};
}

}  // namespace faultline::quota
