// Many branches of one run: the run is made once, and at each branch point fork() copies the whole world, fibers and disks
// included. The copy goes on with fresh random streams, so a branch costs only the time after its branch point.
//
// A branch can be run again without fork(): RunResult::drawn has it, as `[[branch]]` in a file.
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
  /// What its listeners have collected up to a branch is copied with the process.
  harness::RunOptions options{};
  /// Called at the end of each branch, in its process. Returns: what on_answer is to get.
  std::function<std::string(std::size_t place, const harness::RunResult& result)> answer;
};

/// Tells `events` of each branch, by its place in `branches` where a pool has a seed; always quietly. A branch that the run does
/// not live to see is not told of. Returns: false if no process could be started.
bool run_branches(const harness::Scenario& scenario, std::uint64_t seed, const Branching& branching, const PoolEvents& events);

}  // namespace faultline::harness
