#include "checkers/invariants/retention_invariants.h"

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

std::vector<Finding> check_retention(const RetentionStep& step) {
  std::vector<Finding> findings;
  const auto broken = [&](std::string_view variant, const Sentence& why) {
    add(findings, {anomaly::retention_beyond_policy, variant}, step.partition,
        "retention on {} deletes everything below {}, {}", part::Node{step.node},
        part::Offset{step.log_start}, why);
  };
  if (!step.has_expired && step.retention_bytes < 0) {
    broken("no-limit", "although not all of it has expired, and no limit of its size is set");
  } else if (!step.has_expired && step.bytes_left < step.retention_bytes) {
    broken("too-much", say("which leaves {} bytes although {} must be kept", step.bytes_left,
                           step.retention_bytes));
  }
  if (step.log_start != step.segment_start) {
    broken("inside-segment",
           say("in the middle of the segment that starts at {}", part::Offset{step.segment_start}));
  }
  if (step.log_start > step.high_watermark)
    broken("uncommitted", say("beyond the high watermark {}", part::Offset{step.high_watermark}));
  return findings;
}

}  // namespace faultline::checkers
