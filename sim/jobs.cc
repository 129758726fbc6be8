#include "sim/jobs.h"

#include <array>

#include "runtime/sync.h"

namespace faultline::sim {

SimJobs::SimJobs(Kernel& kernel, NodeId node, Buggify& buggify, RandomStream random)
    : kernel_(kernel), node_(node), buggify_(buggify), random_(random) {
  // A single buggify site would be on in only half of the runs that have buggify.
  const Options& options = kernel.options;
  if (options.buggify.site_enabled.numerator == 0 && !options.random_schedule) return;
  constexpr std::array<std::uint64_t, 3> eighths{1, 4, 8};
  short_job_eighths_ = eighths[random_.below(eighths.size())];
}

bool SimJobs::is_worthwhile(Duration expected) {
  return Jobs::is_worthwhile(expected) ||
         (short_job_eighths_ > 0 && random_.below(8) < short_job_eighths_);
}

Result<> SimJobs::run(Job& job, Duration expected) {
  Fiber& fiber = *Fiber::current();
  // Here and below, park() only reports a cancellation, or unwinds the fiber of a dead process.
  const auto is_to_end = [&] { return fiber.cancelled() || fiber.tasks().dropping(); };
  if (is_to_end()) return to_result(park());
  {
    const NoSuspend pure;
    job.run();
  }

  // A job may also wait for a thread, so a short one sometimes ends after a longer one.
  const Duration queued = random_.exponential(buggify_.fires("jobs.busy_threads") ? 10ms : 100us);
  const Duration ran = random_.between(expected / 2, expected * 2);
  Running running{&fiber, ++begun_, after(kernel_.now, (queued + ran) * slowness_)};
  struct Listed {
    std::vector<Running*>& all;
    Running* entry;
    ~Listed() { std::erase(all, entry); }
  };
  const Listed listed{running_, running_.emplace_back(&running)};
  kernel_.record(node_, TraceKind::job_begin, running.number,
                 static_cast<std::uint64_t>(expected.count()));
  kernel_.at(running.end, EventKind::jobs, node_.value());
  while (!running.has_ended) park_uncancellable();

  fiber.add_run_time(ran);
  return is_to_end() ? to_result(park()) : Result<>();
}

void SimJobs::pause() {
  if (!paused_at_) paused_at_ = kernel_.now;
}

void SimJobs::resume() {
  if (!paused_at_) return;
  for (Running* running : running_) {
    if (running->has_ended) continue;
    running->end = after(running->end, kernel_.now - *paused_at_);
    kernel_.at(running->end, EventKind::jobs, node_.value());
  }
  paused_at_.reset();
}

void SimJobs::on_due() {
  if (paused_at_) return;
  for (Running* running : running_) {
    if (running->has_ended || running->end > kernel_.now) continue;
    running->has_ended = true;
    kernel_.record(node_, TraceKind::job_end, running->number);
    wake(*running->caller);
  }
}

}  // namespace faultline::sim
