// `Jobs` runs pure computations away from the thread that holds a node's state. The real runtime
// has a pool of threads for them. The simulator runs a job at once and then waits for a seeded
// time, so its runs meet every order in which jobs can end.
//
// A job owns its inputs, or borrows what no other fiber touches. Of the Env it may use only
// Clock::now() and Secrets::fill(). It never suspends, and its result does not depend on its
// thread.
//
// Other fibers run during a job, so a caller checks again what it has read before.
#pragma once

#include <optional>
#include <type_traits>
#include <utility>

#include "base/result.h"
#include "base/time.h"

namespace faultline {

class Job {
 public:
  virtual ~Job() = default;
  virtual void run() = 0;
};

/// Handing a job over and back costs up to a quarter of this in processor time.
inline constexpr Duration job_time_min = 150us;

class Jobs {
 public:
  virtual ~Jobs() = default;
  /// Returns whether work that takes about `expected` should be a job. The simulator also says so
  /// for some short work, because its workloads are small.
  virtual bool is_worthwhile(Duration expected) { return expected >= job_time_min; }
  /// Suspends until `job` has run, and adds its processor time to the calling fiber's run time.
  /// `expected` is the caller's estimate of that time. A caller that is cancelled still waits for a
  /// job that has begun. So its permits and its memory are held for as long as the job uses them.
  /// Errors: cancelled, whether the job has run or not.
  virtual Result<> run(Job& job, Duration expected) = 0;
};

/// Runs `work()`, which returns a Result, as a job. Suspends. Errors: cancelled; those of `work()`.
template <class Work>
std::invoke_result_t<Work&> run_job(Jobs& jobs, Duration expected, Work work) {
  struct WorkJob final : Job {
    explicit WorkJob(Work given) : function(std::move(given)) {}
    void run() override { outcome.emplace(function()); }

    Work function;
    std::optional<std::invoke_result_t<Work&>> outcome;
  };
  WorkJob job(std::move(work));
  TRY(jobs.run(job, expected));
  return *std::move(job.outcome);
}

}  // namespace faultline
