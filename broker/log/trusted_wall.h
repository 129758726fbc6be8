// TrustedWall: the wall-clock time by which data may be deleted.
//
// A wall clock that jumps ahead must not make data look older. So time passes at most as fast as on the monotonic clock since the
// wall clock was last trusted. If the wall clock stays ahead for a day, it is trusted again: the process may have started before
// the time was set, or the machine was suspended.
#pragma once

#include <optional>

#include "base/time.h"

namespace faultline {

class TrustedWall {
 public:
  TrustedWall(Time now, WallTime wall) : believed_at_(now), believed_(wall) {}

  /// Requires: `now` does not go back. Call it more often than once in `trust_delay`, so that a jump can be trusted after that
  /// time.
  WallTime at(Time now, WallTime wall);

  /// Long enough for an operator to notice a wrong clock.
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
