// Plans the runs whose fault changes the input (run/input_faults.h).
#pragma once

#include "app/plan/planned_run.h"

namespace faultline::harness {

/// Returns a run in which `kind` hits the first burst of `topic` after the backlog, or the backlog
/// if the topic has no other burst. Requires: has_changeable_input(setting).
PlannedRun input_run(FaultCategory category, FaultKind kind, const IoChannel& topic,
                     const FaultSetting& setting);

struct BadRecordRuns {
  std::vector<PlannedRun> usual;  // One for each way of damaging a record of the first topic.
  std::vector<PlannedRun> rare;   // Those for the other members and topics.
};

BadRecordRuns bad_record_runs(const FaultSetting& setting);

}  // namespace faultline::harness
