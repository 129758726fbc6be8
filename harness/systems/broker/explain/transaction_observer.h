// TransactionObserver records the batches and markers that the leaders of one partition append, and
// their last stable offset.
//
// It reads the batches from the log's tail cache, because a disk read would change the run. A batch
// that does not fit into that cache is missed, and the page shows a gap instead.
#pragma once

#include <cstdint>
#include <utility>

#include "broker/replica/partition.h"
#include "reports/html/coordination.h"

namespace faultline::harness {

class TransactionObserver {
 public:
  /// Call it for each replica of the partition after each turn that has changed it. It ignores
  /// followers and deposed leaders.
  void check(const Partition& replica, Time now);
  reports::TransactionTimeline take() && { return std::move(timeline_); }

 private:
  void remove_from(std::int64_t offset, Time now);
  void note_appends(const TailCache& tail, Time now);

  std::int32_t leader_epoch_ = -1;
  std::int64_t end_ = 0;  // The end offset of the recorded batches.
  reports::TransactionTimeline timeline_;
};

}  // namespace faultline::harness
