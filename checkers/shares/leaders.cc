#include "checkers/shares/leaders.h"

#include <algorithm>

#include "base/sort.h"

namespace faultline::checkers::shares {

FaultDelays::FaultDelays(const LogHistory& history) {
  constexpr Time latest(Duration::max() / 8);
  for (const FaultInterval& fault : history.faults) {
    const Time begin = std::clamp(fault.begin, Time{}, latest);
    const Time end = std::clamp(fault.end, begin, latest);
    // TCP doubles its timeout, so a retransmission may follow a fault by the fault's own length.
    spans_.emplace_back(begin, end + (end - begin));
  }
  sort_range(spans_);
}

Time FaultDelays::over_by(Time begin, Duration usual) const {
  Time over = begin + usual;
  for (const auto& [from, until] : spans_) {
    if (from > over) break;
    over = std::max(over, until + usual);
  }
  return over;
}

PartitionLeaders::PartitionLeaders(const ShareHistory& history, PartitionIndex partition,
                                   const FaultDelays& delays) {
  for (const LeaderView& view : history.views) {
    if (view.partition != partition || view.epoch < 0) continue;
    views_[view.broker].push_back(
        {view.epoch, delays.over_by(view.ended, history.view_lag), view.sent});
    // A broker also answers -1 for a leader whose address it does not know.
    std::int32_t& leader = leaders_.try_emplace(view.epoch, -1).first->second;
    leader = std::max(leader, view.leader);
  }
}

EpochRange PartitionLeaders::epochs(std::int32_t broker, Time from, Time until) const {
  EpochRange range{0, std::int64_t{INT32_MAX} + 1};
  if (const auto known = views_.find(broker); known != views_.end()) {
    std::int64_t highest = 0;
    for (const View& view : known->second) {
      if (view.applied_by < from) range.low = std::max(range.low, view.epoch);
      // A restarted broker may answer from old metadata, which is no upper bound.
      if (view.last_asked > until && view.epoch >= highest) {
        range.high = view.epoch;
        break;
      }
      highest = std::max(highest, view.epoch);
    }
  }

  const auto is_of_another = [&](std::int64_t epoch) {
    const auto known = leaders_.find(epoch);
    return known != leaders_.end() && known->second >= 0 && known->second != broker;
  };
  while (!range.empty() && is_of_another(range.low)) ++range.low;
  while (!range.empty() && is_of_another(range.high)) --range.high;
  return range;
}

}  // namespace faultline::checkers::shares
