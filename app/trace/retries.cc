#include "app/trace/retries.h"

#include <algorithm>
#include <utility>

namespace faultline::harness {
namespace {

// One attempt often fails several requests, such as a write and the lookup that follows it.
constexpr Duration failures_together = 20ms;
constexpr Duration quick_interval_max = 5s;
// A client may poll for metadata, or for a broker that it does not need, during a whole outage.
constexpr std::size_t counted_lookups_max = 1000;

}  // namespace

bool Retries::Series::add(Time now) {
  const Time previous = std::exchange(last, now);
  if (previous == Time{} || now - previous < failures_together) return false;
  interval = now - previous;
  return true;
}

// A backoff may double the interval.
bool Retries::Series::is_quick(Time now) const {
  return interval <= quick_interval_max && now <= last + interval * 5 / 2;
}

// A rest delays a single sleep by an eighth at most.
Duration Retries::Attempts::longest_expected() const { return exact_interval * 8 / 7; }

void Retries::add_attempt(Time now) {
  Attempts& own = attempts_;
  if (!own.add(now)) return;

  const bool is_longer = own.interval > own.longest_expected();
  if (std::exchange(own.has_rested, false)) {
    own.was_late = is_longer;
    return;
  }
  // After a backoff, the next interval would have been longer without a rest too.
  if (std::exchange(own.was_late, false) && !is_longer) own.is_slowed_by_rests = true;
  own.exact_interval = std::max(own.exact_interval, own.interval);
}

bool Retries::add_lookup(Time now) {
  if (++lookup_count_ > counted_lookups_max) return false;
  lookups_.add(now);
  return true;
}

bool Retries::allows_rest(Time now) const {
  const Attempts& own = attempts_;
  if (own.is_quick(now) || lookups_.is_quick(now)) return false;
  return own.last == Time{} ||
         (!own.was_late && !own.is_slowed_by_rests && now < own.last + own.longest_expected());
}

}  // namespace faultline::harness
