// Which faults can strike something in a scenario.
//
// A fault between a node and itself, or in files that no server has, would be accepted and would do nothing. The reader refuses
// such a fault. draw() leaves out a fault that can strike nothing under its seed, as one between the peers of a sole server: what
// it draws can be read again.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/faults/topology.h"

namespace faultline::harness {

struct Miss {
  std::string_view parameter;  // by which the fault misses: "peer"
  std::string reason;
};

/// Why the fault strikes nothing, whatever happens in the run; nothing if it can strike something.
std::optional<Miss> miss_of(const System& system, const Topology& topology, FaultKind kind, const FaultParameters& fault);

}  // namespace faultline::harness
