// Jobs for tests without a world: each runs at once, and then the test may interfere.
#pragma once

#include <functional>

#include "runtime/jobs.h"

namespace faultline::testing {

struct InlineJobs : Jobs {
  /// Stands for what other fibers do while the caller waits.
  std::function<void()> meanwhile = [] {};

  Result<> run(Job& job, Duration /*expected*/) override {
    job.run();
    meanwhile();
    return {};
  }
};

}  // namespace faultline::testing
