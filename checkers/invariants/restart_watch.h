// What a log had made durable, a restart does not take away, whatever ended the process.
//
// Not only what was acknowledged: whatever a log says is durable, others build on, a leader's watermark first of all. If a
// recovery cuts a little too much, the record is usually fetched again before a client misses it.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/invariants/epoch_marks.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

/// What a log says that a power loss leaves of it.
struct DurableMarks {
  std::int64_t log_start = 0;
  std::int64_t end = 0;
  std::vector<EpochMark> epochs{};
};

/// From the last moment of a process to the first of the next one the log's start and its durable end do not go back, and what
/// was durable is of the same leader epochs. For disks that keep what they have promised.
std::vector<Finding> check_restart(std::int32_t node, const Subject& partition, const DurableMarks& before,
                                   const DurableMarks& after);

/// A recovery that does not believe a log forgets all of it. For such disks as well.
Finding refused_log(std::int32_t node, const Subject& partition, const DurableMarks& before);

}  // namespace faultline::checkers
