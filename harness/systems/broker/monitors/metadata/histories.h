// Checks for diverged histories in a cluster of brokers. This file presents the servers to the
// HistoryMonitor. It also checks the replication of partitions, which does not go through the
// quorum.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "harness/systems/broker/cluster/broker_host.h"
#include "harness/systems/quorum/history_monitor.h"

namespace faultline::harness {

std::vector<HistoryMonitor::Server> quorum_servers(
    const std::vector<std::unique_ptr<BrokerHost>>& hosts);

/// Reports a leader that goes on serving the fetches of a follower from another history.
class FetchMonitor {
 public:
  /// Call this function at each tick.
  void check(const std::vector<std::unique_ptr<BrokerHost>>& hosts, HistoryMonitor& histories);

 private:
  struct Fetches {
    Time last;  // The time of the last fetch, on the leader's clock.
    int count = 0;
  };

  /// The fetches served since leader and follower were first seen to diverge, keyed by leader,
  /// follower and partition.
  std::map<std::tuple<std::string, std::string, std::string>, Fetches> served_;
};

}  // namespace faultline::harness
