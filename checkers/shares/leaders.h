// What a history proves about the leader epoch in which a broker has served a request.
//
// A new leader forgets all locks, and a deposed one goes on delivering until it learns of its
// successor. So most rules hold only between certain leaders. The epoch of a request lies between
// the broker's own views before and after it, and is one that no other broker is known to have led.
#pragma once

#include <map>
#include <vector>

#include "checkers/history.h"

namespace faultline::checkers::shares {

/// The times in which a fault may have delayed a message or a broker.
class FaultDelays {
 public:
  explicit FaultDelays(const LogHistory& history);

  /// Returns when work that began at `begin` is certainly over, if it takes `usual` without faults.
  Time over_by(Time begin, Duration usual) const;

 private:
  std::vector<std::pair<Time, Time>> spans_;  // Sorted.
};

/// The leader epochs that are possible, with both ends included.
struct EpochRange {
  std::int64_t low = 0;
  std::int64_t high = 0;

  bool empty() const { return low > high; }
  bool is_exact() const { return low == high; }
  bool operator==(const EpochRange&) const = default;
};

class PartitionLeaders {
 public:
  PartitionLeaders(const ShareHistory& history, PartitionIndex partition,
                   const FaultDelays& delays);

  /// Returns the epochs in which `broker` may have acted as the leader between the two times.
  EpochRange epochs(std::int32_t broker, Time from, Time until) const;
  /// Returns the highest epoch that any broker has named, or -1.
  std::int64_t last_epoch() const { return leaders_.empty() ? -1 : leaders_.rbegin()->first; }

 private:
  struct View {
    std::int64_t epoch = 0;
    Time applied_by{};
    Time last_asked{};
  };

  std::map<std::int32_t, std::vector<View>> views_;  // By broker.
  std::map<std::int64_t, std::int32_t> leaders_;     // By epoch.
};

}  // namespace faultline::checkers::shares
