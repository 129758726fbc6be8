// Puts the outputs that a run has shown into a draft. Pure.
#pragma once

#include "app/init/observation.h"
#include "app/project/draft.h"

namespace faultline::harness {

/// Returns whether the output is the endpoint of a protocol for traces or logs. Those have the ids
/// of the input too, and a correct program may lose them.
bool is_telemetry(const std::string& output);

/// Adds `writes`, and comments for `dead_letter` and `responses`. Only `proven` is active.
void add_outputs(const Observation& seen, const std::set<std::string>& proven, Draft& draft);

}  // namespace faultline::harness
