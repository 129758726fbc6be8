// RealJobs runs pure jobs on a pool of threads, which start on demand.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>

#include "runtime/asio/file_lane.h"
#include "runtime/jobs.h"

namespace faultline {

class RealJobs final : public Jobs {
 public:
  RealJobs(Completions& completions, std::size_t threads) : lane_(completions, threads) {}

  Result<std::unique_ptr<Job>> run(std::unique_ptr<Job> job, Duration /*expected*/) override {
    return perform(lane_, no_deadline, [owned = std::move(job)]() mutable {
      owned->run();
      return Result<std::unique_ptr<Job>>(std::move(owned));
    });
  }

 private:
  FileLane lane_;
};

}  // namespace faultline
