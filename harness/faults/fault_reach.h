// Detects faults that can never affect anything in a scenario.
//
// The scenario reader rejects such faults. Examples are a network fault between a node and itself,
// and a disk fault on a path that no server uses. A fault may also be ineffective for just one
// seed, such as a fault between peers when the seed picks a single server. sample() drops these
// faults, so a sampled scenario can always be read back.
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

/// Returns why the fault can never affect anything, or nullopt if it can.
std::optional<Miss> miss_of(const System& system, const Topology& topology, FaultKind kind,
                            const FaultParameters& fault);

}  // namespace faultline::harness
