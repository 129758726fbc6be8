// A white-box invariant: a leader commits nothing, and so acknowledges nothing to acks=all, while
// its ISR is below the minimum.
//
// A partition can start below the minimum if it is created while brokers are down. Clients would
// notice a commit in that state only if the few in-sync replicas were then lost. `MinimumWatch`
// detects the first such commit.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

/// A leader at one moment, with its view of the partition's committed state.
struct LeaderMarks {
  std::int32_t node = 0;
  std::int32_t partition_epoch = 0;
  std::size_t replicas = 0;
  std::size_t in_sync = 0;
  std::int64_t high_watermark = 0;
};

class MinimumWatch {
 public:
  /// `created` has the partition epoch and the high watermark of a new partition.
  explicit MinimumWatch(const LeaderMarks& created = {}) : created_(created) {}

  /// `minimum` is the least value that min.insync.replicas has during the run.
  std::vector<Finding> observe(const Subject& partition, const LeaderMarks& leader,
                               std::size_t minimum);

 private:
  const LeaderMarks created_;
  /// Each leader's state when its ISR was last seen below the minimum.
  std::map<std::pair<Subject, std::int32_t>, LeaderMarks> last_;
};

}  // namespace faultline::checkers
