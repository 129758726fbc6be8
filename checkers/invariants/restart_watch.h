// A restart must keep everything that a log had made durable, however the process ended.
//
// The check covers more than acknowledged records, because other state, above all the high
// watermark, relies on whatever a log reports as durable. Clients rarely notice if recovery
// truncates slightly too much, since the replica usually fetches the lost records again.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/invariants/epoch_marks.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

/// The range that a log reports as safe from a power loss.
struct DurableMarks {
  std::int64_t log_start = 0;
  std::int64_t end = 0;
  std::vector<EpochMark> epochs{};
};

/// Checks that the log start and the durable end do not decrease from the end of one process to the
/// start of the next, and that durable records keep their leader epochs. This applies only to disks
/// that keep their guarantees.
std::vector<Finding> check_restart(std::int32_t node, const Subject& partition,
                                   const DurableMarks& before, const DurableMarks& after);

/// Returns the finding for a recovery that rejects a log and so loses all its records. This applies
/// only to disks that keep their guarantees.
Finding refused_log(std::int32_t node, const Subject& partition, const DurableMarks& before);

}  // namespace faultline::checkers
