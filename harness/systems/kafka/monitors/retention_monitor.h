// Checks the deletions in all brokers' logs against the retention policy
// (checkers/invariants/retention_invariants.h).
//
// Only correct deletions are passed to the checker of the clients' history, which then stops
// expecting those records. The monitor also counts deletions, since a scenario about retention
// proves nothing if nothing was deleted.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "broker/log/trace_points.h"
#include "broker/node/broker.h"
#include "harness/systems/kafka/run_state.h"
#include "sim/trace_log.h"

namespace faultline::harness {

class RetentionMonitor {
 public:
  explicit RetentionMonitor(RunState& state) : state_(state) {}

  /// Handles an event that a broker's log has just traced. Most events are ignored. `broker` is
  /// nullptr while the broker starts or stops. Does not suspend.
  void take_note(std::int32_t node, Broker* broker, const sim::TraceEvent& traced);

  /// Returns how many times retention raised a log start.
  std::uint64_t deletions() const { return deletions_; }
  /// How often a follower dropped its log to restart at the leader's log start.
  std::uint64_t started_over() const { return started_over_; }
  /// Returns the number of completed compaction passes.
  std::uint64_t compactions() const { return compactions_; }
  /// Returns how many times a node's full disk got free space again.
  std::uint64_t disks_freed() const { return disks_freed_; }

 private:
  using LogName = std::pair<std::int32_t, std::string>;  // A node and a directory.

  void check(const LogName& log, Broker* broker, const RetentionDecided& decided);
  void count(const LogName& log, std::int64_t log_start, const Partition* partition);

  RunState& state_;
  /// The start offset that retention has announced for each log.
  std::map<LogName, std::int64_t> announced_;
  std::uint64_t deletions_ = 0;
  std::uint64_t started_over_ = 0;
  std::uint64_t compactions_ = 0;
  std::uint64_t disks_freed_ = 0;
};

}  // namespace faultline::harness
