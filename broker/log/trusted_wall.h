// TrustedWall: the wall-clock time that is used to decide when data may be deleted.
//
// A wall clock that jumps ahead must not make data look older. So the trusted time advances no
// faster than the monotonic clock, starting from the last trusted reading. If the wall clock stays
// ahead for a day, it is trusted again, because the process may have started before the clock was
// set, or the machine may have been suspended.
//
// At a start there is no monotonic clock to compare with. A long stop and a wrong clock look the
// same, so a gap of more than a day since the last trusted time counts as such a jump.
#pragma once

#include <optional>

#include "base/time.h"

namespace faultline {

class TrustedWall {
 public:
  TrustedWall(Time now, WallTime wall) : believed_at_(now), believed_(wall) {}

  /// What a later process needs to go on from here.
  struct Reading {
    WallTime trusted;
    Duration ahead{};        // How far the wall clock was ahead of that.
    Duration doubted_for{};  // How long the server has run with a clock that it does not trust.
  };
  /// Goes on from the last reading of an earlier process.
  TrustedWall(Time now, WallTime wall, const Reading& last);
  Reading read(Time now, WallTime wall);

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
