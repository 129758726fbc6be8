// What retention may take of a log: whole segments that grow no more, only what is committed, and only while more than
// retention.bytes stay. Pure: a probe that follows the log says what it is about to do.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

/// Retention is about to delete everything below `log_start`.
struct RetentionStep {
  std::int32_t node = 0;
  Subject partition;
  std::int64_t log_start = 0;         // the new one
  std::int64_t segment_start = 0;     // of the segment that holds it
  std::int64_t high_watermark = 0;    // as this replica knows it
  std::int64_t bytes_left = 0;        // of the segments that stay
  std::int64_t retention_bytes = -1;  // the policy; -1: nothing goes for its size
};

std::vector<Finding> check_retention(const RetentionStep& step);

}  // namespace faultline::checkers
