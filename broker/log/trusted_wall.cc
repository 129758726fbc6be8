#include "broker/log/trusted_wall.h"

namespace faultline {
namespace {

// Gradual clock correction adds up to this much in a day, so a change within this margin is not a
// new jump.
constexpr Duration drift_margin = 2min;

}  // namespace

TrustedWall::TrustedWall(Time now, WallTime wall, const Reading& last) : TrustedWall(now, wall) {
  if (wall - last.trusted <= trust_delay) return;
  believed_ = last.trusted;
  const bool is_new_jump = wall - last.trusted - last.ahead > trust_delay;
  jump_ = Jump{wall - last.trusted, is_new_jump ? now : now - last.doubted_for};
}

TrustedWall::Reading TrustedWall::read(Time now, WallTime wall) {
  const WallTime trusted = at(now, wall);
  return {trusted, wall - trusted, wall - trusted > drift_margin ? now - jump_->seen : Duration()};
}

WallTime TrustedWall::at(Time now, WallTime wall) {
  const WallTime expected = believed_ + (now - believed_at_);
  const Duration ahead = wall - expected;
  if (ahead <= Duration()) {
    jump_.reset();
    return wall;
  }

  if (!jump_ || ahead > jump_->ahead + drift_margin || ahead < jump_->ahead - drift_margin)
    jump_ = Jump{ahead, now};
  if (now - jump_->seen < trust_delay) return expected;

  believed_at_ = now;
  believed_ = wall;
  jump_.reset();
  return wall;
}

}  // namespace faultline
