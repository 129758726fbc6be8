// The diagram of a run. The seed is run once more for it: by then it is known which subject and which instants matter, so a
// campaign pays nothing for reports, and the messages of a long run are recorded in bounded memory.
#pragma once

#include <span>

#include "harness/run/run.h"
#include "harness/why/investigate.h"
#include "harness/why/run_record.h"
#include "reports/page/diagram.h"

namespace faultline::harness {

struct DrawnRun {
  RunResult result;  // with its trace
  reports::Diagram diagram;
};

/// Runs the failure in this process. `record`: of an earlier run of the same seed.
DrawnRun run_for_diagram(const Failure& failure, const RunRecord& record);

/// What can be drawn of a run whose process died.
reports::Diagram diagram_of_events(std::span<const RunEvent> events);

}  // namespace faultline::harness
