// The simulator's pool of threads: a job runs at once, and its caller gets the result later.
#pragma once

#include <memory>

#include "base/random.h"
#include "runtime/clock.h"
#include "runtime/jobs.h"

namespace faultline::sim {

class SimJobs final : public Jobs {
 public:
  SimJobs(Clock& clock, RandomStream random) : clock_(clock), random_(random) {}
  Result<std::unique_ptr<Job>> run(std::unique_ptr<Job> job, Duration expected) override;

 private:
  Clock& clock_;
  RandomStream random_;
};

}  // namespace faultline::sim
