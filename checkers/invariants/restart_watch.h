// A restart must keep everything that a log had made durable, however the process ended.
//
// This covers more than acknowledged records. Other parts, above all a leader's watermark, rely on
// whatever a log reports as durable. If a recovery truncates a little too much, the record is
// usually fetched again before a client misses it.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/invariants/epoch_marks.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

/// The part of a log that, according to the log, survives a power loss.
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

/// Returns the finding for a recovery that refuses a log, and so loses all of it. This too applies
/// only to such disks.
Finding refused_log(std::int32_t node, const Subject& partition, const DurableMarks& before);

}  // namespace faultline::checkers
