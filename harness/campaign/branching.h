// Runs many branches of one run. The run is made once, and at each branch point fork() copies the
// whole world, including fibers and disks. The copy continues with fresh random streams, so a
// branch costs only the time after its branch point.
//
// A branch can be run again without fork(): it is recorded in RunResult::sampled, and written to a
// file as `[[branch]]`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/campaign/worker_pool.h"
#include "harness/run/run.h"

namespace faultline::harness {

struct Branching {
  std::vector<harness::Branch> branches;
  unsigned jobs = 1;
  /// Whatever the listeners have collected before a branch point is copied with the process.
  harness::RunOptions options{};
  /// Called at the end of each branch, in the branch's process. Returns: the result to pass to
  /// on_result.
  std::function<std::string(std::size_t index, const harness::RunResult& result)> summarize;
};

/// Reports each branch to `events`, passing its index in `branches` instead of a seed. The workers
/// are always quiet. A branch is not reported if the run ends before its branch point. Returns:
/// false if no process could be started.
bool run_branches(const harness::Scenario& scenario, std::uint64_t seed, const Branching& branching,
                  const PoolEvents& events);

}  // namespace faultline::harness
