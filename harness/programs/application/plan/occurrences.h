// At which of its occurrences in the baseline a fault aims at a request. Pure.
#pragma once

#include <cstdint>

#include "base/probe.h"
#include "harness/programs/application/plan/fault_kinds.h"

namespace faultline::harness {

enum class Occurrence : std::uint8_t {
  busiest,  // when its commits are furthest ahead of its output; else when most input waits
  first,
  middle,
  last,  // before the part of the input that flows during the faults
};

/// Both count from the start of the workload.
struct AimedTime {
  Duration armed{};  // a fault that waits for the probe from this time on gets that occurrence
  Duration reached{};
};

/// Requires: the baseline has reached the probe.
AimedTime time_of(Occurrence occurrence, const Moment& moment, const Observation& baseline);

}  // namespace faultline::harness
