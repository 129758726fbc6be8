// The simulator's pool of threads: a job runs at once, and its caller continues later. That time
// passes in the world and not on the node's clock. It grows with the node's slowness, and stands
// still while the node is paused.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/random.h"
#include "runtime/env.h"
#include "runtime/jobs.h"
#include "sim/kernel.h"

namespace faultline::sim {

class SimJobs final : public Jobs {
 public:
  SimJobs(Kernel& kernel, NodeId node, Buggify& buggify, RandomStream random);

  bool is_worthwhile(Duration expected) override;
  Result<> run(Job& job, Duration expected) override;

  void set_slowness(std::uint32_t factor) { slowness_ = factor; }
  void pause();
  void resume();
  /// Wakes the callers of the jobs that have ended.
  void on_due();

 private:
  struct Running {
    Fiber* caller;
    std::uint64_t number;
    Time end;
    bool has_ended = false;
  };

  // These members never change.
  Kernel& kernel_;
  const NodeId node_;
  Buggify& buggify_;
  // These members change, and exist only in memory.
  RandomStream random_;
  std::uint64_t short_job_eighths_ = 0;  // The share of short work that becomes a job.
  std::uint32_t slowness_ = 1;
  std::optional<Time> paused_at_;
  std::uint64_t begun_ = 0;
  std::vector<Running*> running_;  // Each entry is on its caller's stack.
};

}  // namespace faultline::sim
