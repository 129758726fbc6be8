#include "broker/log/trusted_wall.h"

namespace faultline {

WallTime TrustedWall::at(Time now, WallTime wall) {
  // Gradual clock correction adds up to this much in a day, so a change within this margin is not a
  // new jump.
  constexpr Duration same = 2min;
  const WallTime expected = believed_ + (now - believed_at_);
  const Duration ahead = wall - expected;
  if (ahead <= Duration()) {
    jump_.reset();
    return wall;
  }

  if (!jump_ || ahead > jump_->ahead + same || ahead < jump_->ahead - same)
    jump_ = Jump{ahead, now};
  if (now - jump_->seen < trust_delay) return expected;

  believed_at_ = now;
  believed_ = wall;
  jump_.reset();
  return wall;
}

}  // namespace faultline
