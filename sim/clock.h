// A node's two clocks, as functions of virtual time:
// - monotonic = base + elapsed * rate
// - wall = monotonic + start + offset
//
// The rate is 1 plus the drift. Conversions use 128-bit integers, so that they give the same
// results on every machine. A frozen clock does not advance, and its timers do not fire until it is
// unfrozen.
#pragma once

#include <cstdint>

#include "base/time.h"
#include "runtime/clock.h"

namespace faultline::sim {

struct Kernel;

class SimClock final : public Clock {
 public:
  SimClock(const Kernel& kernel, Duration wall_offset, std::int32_t drift_ppm);

  Time now() const override;
  WallTime wall_now() const override;

  /// The earliest virtual time at which now() is at least `local`; no_deadline if the clock is
  /// frozen.
  Time world_time_of(Time local) const;

  /// Sets the wall clock forward or back.
  void step_wall(Duration step) { wall_offset_ += step; }
  /// From now on the clocks run fast by `drift_ppm` parts per million.
  void set_drift(std::int32_t drift_ppm);
  void freeze();
  void unfreeze();
  bool frozen() const { return frozen_; }

 private:
  void rebase();

  const Kernel& kernel_;
  Time base_world_{};
  Time base_local_{};
  Duration wall_offset_;
  /// The number of local nanoseconds per million nanoseconds of world time.
  std::int64_t rate_ = 1'000'000;
  bool frozen_ = false;
};

}  // namespace faultline::sim
