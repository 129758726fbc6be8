// Backoff: delays between attempts. They vary randomly by 20 %, so that clients that failed
// together do not retry together. Integer arithmetic and a named random stream make the delays the
// same on every machine.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "base/random.h"
#include "base/result.h"
#include "base/time.h"

namespace faultline {

/// Delays between attempts: they double from `min` to `max`, each 20 % longer or shorter at random.
struct BackoffConfig {
  Duration min{100ms};
  Duration max{1s};

  Result<> validate(std::string_view name) const;
};

class Backoff {
 public:
  Backoff(const BackoffConfig& config, RandomStream random) : config_(config), random_(random) {}

  /// Returns how long to wait after `failures` consecutive failures. Zero failures count as one.
  Duration delay(std::uint32_t failures) {
    // 2^20 times the minimum is past any sensible maximum, and does not overflow for minima below 2
    // hours.
    const std::uint32_t doublings = std::min(std::max(failures, 1u) - 1, 20u);
    Duration base = config_.min;
    for (std::uint32_t i = 0; i < doublings && base < config_.max; ++i) base *= 2;
    base = std::min(base, config_.max);
    return random_.between(base - base / 5, base + base / 5);
  }

 private:
  BackoffConfig config_;
  RandomStream random_;
};

}  // namespace faultline
