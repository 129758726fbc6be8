// ProcessMonitor holds the monitors that watch each step of one server's process: those of its
// answers, its segments, its coordinators, and the sessions that it keeps as the controller.
#pragma once

#include "checkers/invariants/broker_sessions.h"
#include "harness/systems/broker/monitors/coordinators/answer_monitor.h"
#include "harness/systems/broker/monitors/coordinators/coordinator_monitor.h"
#include "harness/systems/broker/monitors/logs/segment_monitor.h"

namespace faultline::harness {

class ProcessMonitor {
 public:
  /// Checks what the broker has recovered. Requires: the broker is open, and does not serve yet.
  ProcessMonitor(BrokerState& state, DurabilityMonitor& durability, sim::NodeId node,
                 Broker& broker, std::string second_root);

  static std::vector<const TracePoint*> points();
  /// Requires: the process is emitting this event, which is one of points().
  void take(const sim::TraceEvent& traced);

 private:
  void check_heartbeat(Time now, std::int32_t sender, std::int64_t epoch);

  BrokerState& state_;
  Broker& broker_;
  AnswerMonitor answers_{state_, broker_};
  std::optional<SegmentMonitor> segments_;
  std::optional<CoordinatorMonitor> coordinators_;
  std::optional<checkers::BrokerSessionWatch> sessions_;
};

}  // namespace faultline::harness
