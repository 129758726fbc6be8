// Records the durable state of a broker's logs when a fault ends its process. Then checks that the
// next start recovers that state (checkers/invariants/restart_watch.h).
#pragma once

#include <cstdint>
#include <map>

#include "checkers/invariants/restart_watch.h"
#include "harness/systems/broker/monitors/metadata/moved_replicas.h"
#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

class RestartMonitor final : public Monitor {
 public:
  RestartMonitor(WatchedCluster& cluster, const MovedReplicas& moved);

  void before_end(const BrokerHost& host, const Broker& broker) override;
  void opened(const BrokerHost& host, Broker& broker) override;
  void wiped(const BrokerHost& host) override { ended_.erase(host.node_id()); }

 private:
  struct Ended {
    checkers::Subject partition;
    checkers::DurableMarks marks;
  };

  const MovedReplicas& moved_;
  /// The state of the logs when their process ended, keyed by node and partition.
  std::map<std::int32_t, std::map<TopicIdPartition, Ended>> ended_;
};

}  // namespace faultline::harness
