#include "runtime/asio/real_jobs.h"

#include <algorithm>

#include "runtime/asio/real_clock.h"

namespace faultline {
namespace {

constexpr Duration long_job_time = 20ms;
// A thread finds its next job in the lane, and so does not wait for the reactor.
constexpr std::size_t job_slots_per_thread = 2;
// Shorter jobs may overtake a job for this many times its expected duration.
constexpr std::int64_t job_overtaking_factor = 16;
// From here on, a hand-over adds less than a tenth. Shorter work pays more for its two wake-ups,
// and gains nothing while the reactor has time for it.
constexpr Duration always_worthwhile_time = 400us;

}  // namespace

// Jobs take about half of such work's time off the reactor. So a load that falls below one half
// because of them still fits on the reactor without them.
bool ThreadLoad::is_high(Time now, Duration used) {
  constexpr Duration sample_time_min = 10ms;
  if (now - sampled_at_ >= sample_time_min) {
    is_high_ = 2 * (used - used_then_) > now - sampled_at_;
    sampled_at_ = now;
    used_then_ = used;
  }
  return is_high_;
}

bool RealJobs::is_worthwhile(Duration expected) {
  if (expected < inline_below_ || !Jobs::is_worthwhile(expected)) return false;
  return expected >= always_worthwhile_time ||
         reactor_load_.is_high(machine_now(), thread_processor_time());
}

RealJobs::Pool::Pool(Completions& completions, std::size_t threads)
    : lane_(completions, std::max<std::size_t>(threads, 1)),
      free_slots_(job_slots_per_thread * std::max<std::size_t>(threads, 1)) {}

Result<> RealJobs::Pool::take_slot(Duration expected) {
  if (free_slots_ > 0) {
    --free_slots_;
    return {};
  }
  Event granted;
  const auto entry =
      waiting_.emplace(after(machine_now(), expected * job_overtaking_factor), &granted);
  Result<> waited = granted.wait();
  // A slot may be granted at the moment of the cancellation.
  if (granted.is_set()) return {};
  waiting_.erase(entry);
  return waited;
}

void RealJobs::Pool::release_slot() {
  if (waiting_.empty()) {
    ++free_slots_;
    return;
  }
  waiting_.begin()->second->set();
  waiting_.erase(waiting_.begin());
}

Result<> RealJobs::Pool::run(Job& job, Duration expected) {
  Fiber& fiber = *Fiber::current();
  if (fiber.cancelled()) return Error(Errc::cancelled);
  TRY(take_slot(expected));

  perform_borrowing(lane_, [&job] { job.run(); });
  release_slot();
  if (fiber.cancelled()) return Error(Errc::cancelled);
  return {};
}

Result<> RealJobs::run(Job& job, Duration expected) {
  return (expected < long_job_time ? short_jobs_ : long_jobs_).run(job, expected);
}

}  // namespace faultline
