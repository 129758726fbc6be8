// Lease: a fetch that is sent after a record was accepted does not get that record from a deposed
// leader. A fetch that was waiting already may get it, as if its response had been delayed.
//
// A new leader's read of the delivery state fences the writes of the old leader. But locks are not
// stored, so the old leader could go on delivering. Two rules prevent that:
//
// - A leader serves a fetch only if a write has succeeded that it sent at most `term` before the
//   fetch arrived. Busy consumers cause such writes anyway. Otherwise it sends an empty write.
// - A new leader confirms no acknowledgement for two terms after its read.
//
// This holds while no broker's monotonic clock runs twice as fast as another's. Otherwise a record
// may be delivered again, but none is lost. Source: Gray and Cheriton, "Leases", 1989.
#pragma once

#include "base/time.h"

namespace faultline::share {

class Lease {
 public:
  static constexpr Duration term = 50ms;

  /// Call this when the response to the read has arrived, if there was an earlier leader.
  void take_over(Time now) { confirms_from_ = after(now, 2 * term); }
  /// Call this when the coordinator has accepted a request that was sent at `sent`.
  void renew(Time sent) { renewed_at_ = sent; }

  bool was_ever_renewed() const { return renewed_at_ != Time::min(); }
  bool was_renewed_since(Time time) const { return renewed_at_ >= time; }
  bool covers(Time fetch_arrived) const { return was_renewed_since(fetch_arrived - term); }
  Time confirms_from() const { return confirms_from_; }

 private:
  Time renewed_at_ = Time::min();
  Time confirms_from_ = Time::min();
};

}  // namespace faultline::share
