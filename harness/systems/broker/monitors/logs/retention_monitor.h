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
#include "harness/systems/broker/broker_state.h"
#include "harness/systems/kafka/findings.h"
#include "sim/trace_log.h"

namespace faultline::harness {

class RetentionMonitor {
 public:
  explicit RetentionMonitor(BrokerState& state) : state_(state) {}

  /// Handles an event that a broker's log has just traced. Most events are ignored. `broker` is
  /// nullptr while the broker starts or stops. Does not suspend.
  void take_note(std::int32_t node, Broker* broker, const sim::TraceEvent& traced);

  const LogChanges& changes() const { return changes_; }

 private:
  using LogName = std::pair<std::int32_t, std::string>;  // A node and a directory.

  void check(const LogName& log, Broker* broker, const RetentionDecided& decided);
  void count(const LogName& log, std::int64_t log_start, const Partition* partition);

  BrokerState& state_;
  /// The start offset that retention has announced for each log.
  std::map<LogName, std::int64_t> announced_;
  LogChanges changes_;
};

}  // namespace faultline::harness
