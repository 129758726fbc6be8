#include "sim/jobs.h"

#include "runtime/sync.h"

namespace faultline::sim {

Result<std::unique_ptr<Job>> SimJobs::run(std::unique_ptr<Job> job, Duration expected) {
  job->run();
  // A job may also wait for a thread, so a short one sometimes ends after a longer one.
  const Duration queued = random_.exponential(100us);
  const Duration ran = random_.between(expected / 2, expected * 2);
  TRY(sleep_until(after(clock_.now(), queued + ran)));
  return job;
}

}  // namespace faultline::sim
