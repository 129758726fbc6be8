// `Jobs` runs pure computations away from the thread that holds a node's state. The real runtime
// has a pool of threads for them. The simulator runs a job at once and then waits for a seeded
// time, so its runs meet every order in which jobs can end.
//
// A job owns its inputs, because it goes on after its caller has been cancelled. It touches no
// state of the node, no part of the Env, and no known bug or probe, and it never suspends.
#pragma once

#include <memory>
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

class Jobs {
 public:
  virtual ~Jobs() = default;
  /// Suspends until `job` has run, and gives it back. `expected` is the caller's estimate of its
  /// processor time.
  /// Errors: cancelled.
  virtual Result<std::unique_ptr<Job>> run(std::unique_ptr<Job> job, Duration expected) = 0;
};

/// Handing a job over and back costs more processor time than a job below this would save.
inline constexpr Duration job_time_min = 50us;

/// Returns `work()`, which is a Result. Suspends unless `expected` is below job_time_min.
/// Errors: cancelled; those of `work()`.
template <class Work>
std::invoke_result_t<Work&> run_job(Jobs& jobs, Duration expected, Work work) {
  if (expected < job_time_min) return work();

  struct WorkJob final : Job {
    explicit WorkJob(Work given) : function(std::move(given)) {}
    void run() override { outcome.emplace(function()); }

    Work function;
    std::optional<std::invoke_result_t<Work&>> outcome;
  };
  const auto done = TRY(jobs.run(std::make_unique<WorkJob>(std::move(work)), expected));
  return *std::move(static_cast<WorkJob&>(*done).outcome);
}

}  // namespace faultline
