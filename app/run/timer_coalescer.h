// TimerCoalescer lets the timers of a run's programs rest, and fire in a short window after each
// rest. check/coalescing.h says why, and for how long.
#pragma once

#include <functional>

#include "sim/world.h"

namespace faultline::harness {

class TimerCoalescer {
 public:
  /// `longest_rest` is given the time of the last movement, and `hold` whether the timers rest.
  /// Requires: `world` outlives this object, and does not run afterwards.
  TimerCoalescer(sim::World& world, std::function<Duration(Time moved)> longest_rest,
                 std::function<void(bool)> hold)
      : world_(world), longest_rest_(std::move(longest_rest)), hold_(std::move(hold)) {}

  /// Must be called ten times a second.
  void tick();
  /// Ends a rest, and lets the next ones begin short.
  void note_movement();
  /// Ends a rest for long enough that a server can answer a request, or a client can try again.
  void wake();

 private:
  void begin_rest();
  void end_rest();

  sim::World& world_;
  const std::function<Duration(Time moved)> longest_rest_;
  const std::function<void(bool)> hold_;

  Time moved_{};
  Time awake_until_{};
  std::optional<Time> rests_until_;
};

}  // namespace faultline::harness
