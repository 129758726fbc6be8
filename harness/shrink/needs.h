// Describes the parts of a scenario in plain words. For a minimal scenario, these parts are what
// its failure needs.
#pragma once

#include <string>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/shrink/parts.h"

namespace faultline::harness {

std::string fault_text(const Topology& topology, const FaultSpec& fault);
std::string setting_text(const System& system, const Setting& setting);

/// Returns phrases such as "power loss of broker-1 at 5.3 s", "min.insync.replicas=1" and "3
/// brokers". Faults come first, then settings, clients, and anything with a count above one.
/// Requires: `scenario` was sampled (harness/scenario/sampling.h).
std::vector<std::string> needs_of(const harness::Scenario& scenario);

}  // namespace faultline::harness
