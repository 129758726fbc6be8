// When a server that has ended by itself, or after a `stop` fault, is started again.
#pragma once

#include <algorithm>

#include "harness/run/run.h"

namespace faultline::harness {

/// A healing starts all nodes that are down, but not one that is still shutting down. Such a node
/// must not stay away for the rest of its fault, or the run would blame the system for it.
class RestartPlan {
 public:
  RestartPlan() = default;
  RestartPlan(const Run& run, Duration delay) : delay_(delay), healings_(run.healings()) {}

  /// Returns how long the node stays down, if its process ends now.
  Duration delay(const Run& run) const {
    constexpr Duration delay_when_healed = 1s;
    const bool is_healed = run.is_over() || run.healings() > healings_;
    return is_healed ? std::min(delay_, delay_when_healed) : delay_;
  }

 private:
  Duration delay_{};
  std::uint64_t healings_ = 0;
};

}  // namespace faultline::harness
