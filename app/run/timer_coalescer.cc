#include "app/run/timer_coalescer.h"

#include "app/check/coalescing.h"

namespace faultline::harness {
namespace {

constexpr Duration waking_time = 200ms;

}  // namespace

void TimerCoalescer::tick() {
  if (!rests_until_) return begin_rest();

  // The next tick would come too late.
  if (world_.now() + rest_min > *rests_until_ || longest_rest_(moved_) == Duration{}) {
    end_rest();
    world_.schedule(world_.now() + timer_window, [this] { begin_rest(); });
  }
}

void TimerCoalescer::note_movement() {
  moved_ = world_.now();
  end_rest();
}

void TimerCoalescer::wake() {
  awake_until_ = world_.now() + waking_time;
  end_rest();
}

void TimerCoalescer::begin_rest() {
  if (rests_until_ || world_.now() < awake_until_) return;
  const Duration rest = longest_rest_(moved_);
  if (rest < rest_min) return;

  rests_until_ = world_.now() + rest;
  hold_(true);
}

void TimerCoalescer::end_rest() {
  if (std::exchange(rests_until_, std::nullopt)) hold_(false);
}

}  // namespace faultline::harness
