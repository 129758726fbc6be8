// Injects random faults into a world, then ends the faults and checks for progress.
//
// Each seed samples its own topology, fault rates and mix of actions. This is swarm testing: a
// fault that is always enabled can hide bugs that another fault would find. At the end, a random
// majority is healed. The other nodes are either frozen, or can send but not receive. In the second
// case, a leader without CheckQuorum would block the cluster forever.
#pragma once

#include <cstdint>
#include <optional>

#include "world.h"

namespace faultline::raft::testing {

struct ChaosOptions {
  std::uint64_t seed = 1;
  Duration faults = 4s;
  /// Whether to inject a fault into each new leader within milliseconds of its election. By
  /// default, a random third of the seeds does so. Randomly timed faults cannot find the bugs that
  /// need several short-lived leaders in a row.
  std::optional<bool> churn = std::nullopt;
  int voters = 0;  // 0 means that the number is sampled.
  bool members_change = true;
  bool wipes = true;
  /// Whether to ignore internal rules and report only failures that a user would notice: two
  /// leaders, lost or different entries, or no progress.
  bool outcomes_only = false;
};

struct ChaosResult {
  std::optional<Violation> violation;
  std::uint64_t steps = 0;
  std::int64_t committed = 0;
  std::size_t leaders = 0;
  std::uint64_t crashes = 0;
  std::uint64_t wipes = 0;
  std::uint64_t voter_changes = 0;
  std::uint64_t snapshots = 0;
  std::uint64_t restored = 0;
  std::uint64_t reads = 0;
  std::uint64_t transfers = 0;
  std::uint64_t checked_progress = 0;
};

ChaosResult run_chaos(const ChaosOptions& options);

}  // namespace faultline::raft::testing
