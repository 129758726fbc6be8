// Records the durable state of a broker's logs when a fault ends its process. Then checks that the
// next start recovers that state (checkers/invariants/restart_watch.h).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "broker/node/broker.h"
#include "checkers/invariants/restart_watch.h"
#include "harness/systems/broker/broker_state.h"
#include "harness/systems/broker/monitors/logs/commit_monitor.h"

namespace faultline::harness {

class RestartMonitor {
 public:
  explicit RestartMonitor(const BrokerState& state);

  /// Call this just before the process ends abruptly. Does not suspend.
  void before_end(Broker& broker);
  /// Call this after the broker's logs are recovered, before anything changes them. Does not
  /// suspend.
  std::vector<checkers::Finding> check_recovered(Broker& broker);
  /// Call this when the node's disk has been wiped.
  void wiped(std::int32_t node) { ended_.erase(node); }

 private:
  struct Ended {
    checkers::Subject partition;
    checkers::DurableMarks marks;
  };

  const BrokerState& state_;
  const bool checkers_;
  /// The state of the logs when their process ended, keyed by node and partition.
  std::map<std::int32_t, std::map<TopicIdPartition, Ended>> ended_;
};

}  // namespace faultline::harness
