// The diagram of a run. The seed is run again to make the diagram, once the relevant subject and
// instants are known. So reports add no cost to a campaign, and the messages of a long run are
// recorded in bounded memory.
#pragma once

#include <span>

#include "harness/run/run.h"
#include "harness/why/investigate.h"
#include "harness/why/run_record.h"
#include "reports/html/diagram.h"

namespace faultline::harness {

struct SampledRun {
  RunResult result;  // The result includes the run's trace.
  reports::Diagram diagram;
};

/// Runs the failure in this process. `record` comes from an earlier run of the same seed.
SampledRun run_for_diagram(const Failure& failure, const RunRecord& record);

/// Builds the diagram of a run that cannot be made again, from what was captured of it.
SampledRun diagram_of_recorded(const Failure& failure, RecordedRun run);

/// Builds a diagram from events alone, for a run whose process died.
reports::Diagram diagram_of_events(std::span<const RunEvent> events);

}  // namespace faultline::harness
