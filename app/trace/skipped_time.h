// SkippedTime converts between the world's clock and a program's own clock, which jumps ahead while
// the program is idle (check/time_skip.h).
#pragma once

#include <iterator>
#include <map>

#include "base/time.h"

namespace faultline::harness {

class SkippedTime {
 public:
  void add(Time at, Duration step) { totals_.insert_or_assign(at, total() + step); }

  Duration total() const { return totals_.empty() ? Duration{} : totals_.rbegin()->second; }
  /// Returns when the clock last jumped, or the start of the world.
  Time last() const { return totals_.empty() ? Time{} : totals_.rbegin()->first; }

  /// Returns how much time the program saw pass between two times of the world.
  Duration between(Time from, Time to) const { return to - from + before(to) - before(from); }
  /// Returns when `wait` will have passed since `from` for the program, if nothing more is skipped.
  Time deadline(Time from, Duration wait) const { return from + wait - (total() - before(from)); }

  /// When the clock could last have jumped, if another application had been idle too.
  Time last_held_up{};
  /// The longest step that has made no request of the program expire.
  Duration step_max = Duration::max();

 private:
  Duration before(Time at) const {
    const auto later = totals_.lower_bound(at);
    return later == totals_.begin() ? Duration{} : std::prev(later)->second;
  }

  std::map<Time, Duration> totals_;  // The sum of all steps up to and including each time.
};

}  // namespace faultline::harness
