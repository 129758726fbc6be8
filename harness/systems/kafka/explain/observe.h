// The diagram of a trial. The seed is run once more for it: by then it is known which log and which instants matter, so a
// campaign pays nothing for reports, and a long run is recorded in bounded memory.
#pragma once

#include <span>

#include "checkers/happening.h"
#include "harness/run/run.h"
#include "reports/page/diagram.h"

namespace faultline::harness {

/// `run`, `happenings`: what came of `scenario`. `finding`: the one to show, or an empty one.
reports::Diagram observe(const harness::Scenario& scenario, const harness::RunResult& run,
                         std::span<const checkers::Happening> happenings, const checkers::Finding& finding,
                         std::span<const reports::Cause> chain);

}  // namespace faultline::harness
