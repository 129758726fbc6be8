// Decides which faults can hit something in a scenario.
//
// A fault between a node and itself, or in files that no server has, would do nothing, so the
// reader rejects it. sample() leaves out a fault that can hit nothing under its seed, such as a
// fault between peers when there is only one server. A sampled scenario can therefore always be
// read back.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/faults/topology.h"

namespace faultline::harness {

struct Miss {
  std::string_view parameter;  // The parameter that makes the fault miss, such as "peer".
  std::string reason;
};

/// Returns why the fault hits nothing, whatever happens in the run. Returns nullopt if the fault
/// can hit something.
std::optional<Miss> miss_of(const System& system, const Topology& topology, FaultKind kind,
                            const FaultParameters& fault);

}  // namespace faultline::harness
