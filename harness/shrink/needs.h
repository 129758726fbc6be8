// What a scenario consists of, in plain words: for one from which nothing can be left out, that is what its failure needs.
#pragma once

#include <string>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/shrink/parts.h"

namespace faultline::harness {

std::string fault_text(const Topology& topology, const FaultSpec& fault);
std::string setting_text(const System& system, const Setting& setting);

/// "power loss of broker-1 at 5.3 s", "min.insync.replicas=1", "3 brokers": faults first, then settings, clients, and what there
/// is more than one of. Requires: `scenario` was drawn (harness/scenario/draw.h).
std::vector<std::string> needs_of(const harness::Scenario& scenario);

}  // namespace faultline::harness
