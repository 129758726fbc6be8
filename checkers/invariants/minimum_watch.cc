#include "checkers/invariants/minimum_watch.h"

#include <algorithm>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

std::vector<Finding> MinimumWatch::observe(const Subject& partition, const LeaderMarks& leader,
                                           std::size_t minimum) {
  std::vector<Finding> findings;
  if (leader.in_sync >= std::min(minimum, leader.replicas)) return findings;
  const LeaderMarks before =
      std::exchange(last_.try_emplace({partition, leader.node}, created_).first->second, leader);
  if (before.partition_epoch != leader.partition_epoch ||
      leader.high_watermark <= before.high_watermark)
    return findings;
  add(findings, anomaly::committed_below_minimum, partition,
      "{} has moved the high watermark from {} to {} in partition epoch {}, with {} in the ISR and "
      "a minimum of {}",
      part::Node{leader.node}, part::Offset{before.high_watermark},
      part::Offset{leader.high_watermark}, leader.partition_epoch, leader.in_sync, minimum);
  return findings;
}

}  // namespace faultline::checkers
