// A request usually occurs many times in the baseline. These pure functions choose the occurrence
// that a fault targets.
#pragma once

#include <cstdint>

#include "base/probe.h"
#include "harness/programs/application/plan/fault_kinds.h"

namespace faultline::harness {

enum class Occurrence : std::uint8_t {
  /// When the program's commits are furthest ahead of its output, or else when the most input is
  /// waiting.
  busiest,
  first,
  middle,
  last,  // The last occurrence during the first part of the input.
};

/// Both times are relative to the start of the workload.
struct InjectionTime {
  /// A fault that starts waiting for the probe at this time hits the chosen occurrence.
  Duration armed{};
  Duration reached{};
};

/// Requires: the baseline has reached the probe.
InjectionTime time_of(Occurrence occurrence, const Moment& moment, const AppTrace& baseline);

}  // namespace faultline::harness
