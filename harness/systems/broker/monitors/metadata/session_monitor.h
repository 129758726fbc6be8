// Checks the sessions that one process keeps with the brokers while it is the active controller
// (checkers/invariants/broker_sessions.h).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/invariants/broker_sessions.h"
#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

/// It lives as long as the process (each_process.h). No function suspends.
class SessionMonitor {
 public:
  static constexpr bool needs_broker_role = false;

  SessionMonitor(WatchedCluster& cluster, const BrokerHost& /*host*/, const Broker& broker)
      : state_(cluster.state()), broker_(broker) {}

  static std::vector<const TracePoint*> points();
  void take(const sim::TraceEvent& traced);

 private:
  void check_heartbeat(Time now, std::int32_t sender, std::int64_t epoch);

  BrokerState& state_;
  const Broker& broker_;
  std::optional<checkers::BrokerSessionWatch> sessions_;
};

}  // namespace faultline::harness
