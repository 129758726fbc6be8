#include "harness/scenario/memory_estimate.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace faultline::harness {
namespace {

// Longer than any run, and a sum of such times does not overflow.
constexpr Duration estimated_time_max = 24h * 365;

}  // namespace

std::int64_t capped_product(std::initializer_list<std::int64_t> factors) {
  std::int64_t product = 1;
  for (const std::int64_t factor : factors) {
    ENSURE(factor >= 0);
    product = factor != 0 && product > INT64_MAX / factor ? INT64_MAX : product * factor;
  }
  return product;
}

Duration mean_pause(const Range<Duration>& range) {
  return std::min(range.high - (range.high - range.low) / 2, estimated_time_max);
}

Duration mean_latency(const Range<Duration>& range) {
  return std::min(range.low + (range.high - range.low) / 4, estimated_time_max);
}

void MemoryEstimate::add(std::int64_t bytes, std::string path, std::string what, std::string fix) {
  ENSURE(bytes >= 0);
  total_ += std::min(bytes, INT64_MAX - total_);
  if (bytes > largest_.bytes) largest_ = {bytes, std::move(path), std::move(what), std::move(fix)};
}

void MemoryEstimate::check(Problems& problems) const {
  constexpr std::int64_t gib = 1 << 30;
  if (total_ <= run_memory_gib_max * gib) return;
  problems.add(largest_.path, "a run would need about " + std::to_string(total_ / gib + 1) +
                                  " GiB of memory, most of all for " + largest_.what +
                                  ", and the limit is " + std::to_string(run_memory_gib_max) +
                                  " GiB: " + largest_.fix);
}

}  // namespace faultline::harness
