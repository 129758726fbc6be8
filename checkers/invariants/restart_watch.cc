#include "checkers/invariants/restart_watch.h"

#include <algorithm>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

using part::Offset;

Finding refused_log(std::int32_t node, const Subject& partition, const DurableMarks& before) {
  return finding_about(
      {anomaly::durable_forgotten, "refused"}, partition,
      "the recovery of {} refused the log, which was durable from {} to {} when its process ended",
      part::Node{node}, Offset{before.log_start}, Offset{before.end});
}

std::vector<Finding> check_restart(std::int32_t node, const Subject& partition,
                                   const DurableMarks& before, const DurableMarks& after) {
  std::vector<Finding> findings;
  const auto broken = [&](std::string_view variant, const Sentence& what) {
    add(findings, {anomaly::durable_forgotten, variant}, partition, "after a restart of {}, {}",
        part::Node{node}, what);
  };

  if (after.log_start < before.log_start) {
    broken("log-start", say("the log starts at {}, and started at {} before",
                            Offset{after.log_start}, Offset{before.log_start}));
  }
  if (after.end < before.end)
    broken("log-end", say("the log ends at {}, and was durable up to {} before", Offset{after.end},
                          Offset{before.end}));

  const std::int64_t begin = std::max(before.log_start, after.log_start);
  const std::int64_t end = std::min(before.end, after.end);
  const std::int64_t other = first_other_epoch(before.epochs, after.epochs, begin, end);
  if (other < end) {
    broken("epoch", say("offset {} is of leader epoch {}, and was of {} before", Offset{other},
                        epoch_at(after.epochs, other), epoch_at(before.epochs, other)));
  }
  return findings;
}

}  // namespace faultline::checkers
