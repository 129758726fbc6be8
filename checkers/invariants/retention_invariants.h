// Checks that retention deletes only whole, closed segments of committed records, and leaves at
// least retention.bytes unless they have expired. The check is a pure function. A probe that
// observes the log supplies each deletion before it happens.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

/// Retention is about to delete everything below `log_start`.
struct RetentionStep {
  std::int32_t node = 0;
  Subject partition;
  std::int64_t log_start = 0;         // The new log start offset.
  std::int64_t segment_start = 0;     // The base offset of the segment that contains log_start.
  std::int64_t high_watermark = 0;    // The high watermark that this replica knows.
  std::int64_t bytes_left = 0;        // The total size of the remaining segments.
  std::int64_t retention_bytes = -1;  // The configured size limit, or -1 if there is no limit.
  bool has_expired = false;           // Whether the records are older than retention.ms.
};

std::vector<Finding> check_retention(const RetentionStep& step);

}  // namespace faultline::checkers
