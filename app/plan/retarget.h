// A saved failure has faults at fixed times. After a harmless change of the program, such a time
// may be that of another request, and the test would pass with the bug still there. These pure
// functions move the faults to the requests of a fresh baseline.
//
// The *anchor* is the first fault that waits for a request. All other faults keep their distance
// from that request.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "app/plan/fault_kinds.h"

namespace faultline::harness {

/// Returns the scenario of a failed run as a saved failure, without the faults that the run did not
/// inject. For `injected`, see AppRunResult. Requires: `failed` was sampled.
Scenario as_saved_failure(Scenario failed, const std::map<std::string, std::int64_t>& injected);

/// Returns `saved` with its anchor at each occurrence that a search would try. The result is empty
/// if no baseline has the anchor's request.
std::vector<Scenario> retarget(const Scenario& saved, std::span<const Baseline> baselines);

}  // namespace faultline::harness
