// Counters that buggify begins near their limits.
//
// Epochs, sequence numbers and offsets begin at zero, and a simulated run lasts seconds. So no run
// would reach the code for a counter that wraps, or that no longer fits a narrower type. The code
// that creates such a counter asks first_value() where to begin.
//
// The choice is the same on all nodes and for the whole run, because replicas of a state machine
// must agree on it. It is thread-local, because pure state machines have no `Env`. Outside a
// simulated run, every counter begins at its usual value.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

namespace faultline {

/// Declared as `inline constexpr`, because a counter is identified by its address.
struct Counter {
  std::string_view name;
  std::int64_t limit = 0;
  /// The counter begins at most this many steps before `limit`, so that a run gets beyond it.
  std::int64_t steps_max = 0;
};

/// While this object lives, about one counter in eight begins near its limit on this thread.
class CountersNearLimits {
 public:
  /// `on_first_use` is called once for each such counter, and must not suspend.
  using OnFirstUse = std::function<void(const Counter& counter, std::int64_t value)>;

  CountersNearLimits(std::uint64_t seed, OnFirstUse on_first_use);
  ~CountersNearLimits();
  CountersNearLimits(const CountersNearLimits&) = delete;
  CountersNearLimits& operator=(const CountersNearLimits&) = delete;

  static std::int64_t first_value(const Counter& counter, std::int64_t usual);

 private:
  const std::uint64_t seed_;
  const OnFirstUse on_first_use_;
  CountersNearLimits* const older_;
  std::vector<const Counter*> used_;
};

/// Returns where a new counter begins. Requires: the counter's limit fits `Integer`.
template <class Integer>
Integer first_value(const Counter& counter, Integer usual) {
  return static_cast<Integer>(CountersNearLimits::first_value(counter, usual));
}

}  // namespace faultline
