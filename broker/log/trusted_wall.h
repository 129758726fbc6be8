// TrustedWall: the wall-clock time that is used to decide when data may be deleted.
//
// A wall clock that jumps ahead must not make data look older. So the trusted time advances no
// faster than the monotonic clock, starting from the last trusted reading. If the wall clock stays
// ahead for a day, it is trusted again, because the process may have started before the clock was
// set, or the machine may have been suspended.
#pragma once

#include <optional>

#include "base/time.h"

namespace faultline {

class TrustedWall {
 public:
  TrustedWall(Time now, WallTime wall) : believed_at_(now), believed_(wall) {}

  /// Returns the trusted time. Call this more than once per `trust_delay`, so that a jump can be
  /// trusted after that delay. Requires: `now` never decreases.
  WallTime at(Time now, WallTime wall);

  /// This delay is long enough for an operator to notice a wrong clock.
  static constexpr Duration trust_delay = 24h;

 private:
  struct Jump {
    Duration ahead{};
    Time seen{};
  };

  Time believed_at_;
  WallTime believed_;
  std::optional<Jump> jump_;
};

}  // namespace faultline
