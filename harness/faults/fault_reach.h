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

/// Returns whether a signal or the proxy can do this to a real process.
bool can_hit_real_servers(FaultKind kind);
/// Names what the fault needs from the simulator, or returns an empty string if it needs nothing.
/// Requires: scenario.real is set.
std::string simulated_part(const Scenario& scenario, const Topology& topology, FaultKind kind,
                           const FaultParameters& fault);

}  // namespace faultline::harness
