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
#include "harness/systems/broker/monitors/monitor.h"
#include "harness/systems/kafka/findings.h"

namespace faultline::harness {

class RetentionMonitor final : public Monitor {
 public:
  explicit RetentionMonitor(WatchedCluster& cluster);

  const LogChanges& changes() const { return changes_; }

 private:
  using LogName = std::pair<std::int32_t, std::string>;  // A node and a directory.

  void check(const BrokerHost& host, const RetentionDecided& decided);
  void count(const BrokerHost& host, const LogStartRaised& raised);

  /// The start offset that retention has announced for each log.
  std::map<LogName, std::int64_t> announced_;
  LogChanges changes_;
};

}  // namespace faultline::harness
