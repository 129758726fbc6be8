// When a server that has ended by itself, or after a `stop` fault, is started again.
#pragma once

#include <algorithm>

#include "harness/run/run.h"

namespace faultline::harness {

/// Healing starts all nodes that are down, but not one that is still shutting down. Such a node
/// must not stay away for the rest of its fault, or the run would blame the system for it.
inline Duration restart_delay(const Run& run, Duration planned) {
  constexpr Duration delay_when_healed = 1s;
  return run.is_over() ? std::min(planned, delay_when_healed) : planned;
}

}  // namespace faultline::harness
