// What a scenario consists of, in plain words: for one from which nothing can be left out, that is what its failure needs.
#pragma once

#include <string>
#include <vector>

#include "campaign/shrink_parts.h"
#include "trial/scenario.h"

namespace faultline::campaign {

std::string fault_text(const trial::FaultSpec& fault);
std::string setting_text(const Setting& setting);

/// "power loss of broker-1 at 5.3 s", "min.insync.replicas=1", "3 brokers": faults first, then settings, clients, and what there
/// is more than one of. Requires: `scenario` was drawn (trial/draw.h).
std::vector<std::string> needs_of(const trial::Scenario& scenario);

}  // namespace faultline::campaign
