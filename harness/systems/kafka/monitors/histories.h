// Histories in a cluster of brokers: the servers as the HistoryMonitor sees them, and the replication of partitions, which does
// not go through the quorum.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "harness/systems/kafka/broker_host.h"
#include "harness/systems/quorum/history_monitor.h"

namespace faultline::harness {

std::vector<HistoryMonitor::Server> quorum_servers(const std::vector<std::unique_ptr<BrokerHost>>& hosts);

/// Reports a leader that goes on serving the fetches of a follower from another history.
class FetchMonitor {
 public:
  /// Call it at each tick.
  void check(const std::vector<std::unique_ptr<BrokerHost>>& hosts, HistoryMonitor& histories);

 private:
  struct Fetches {
    Time last;  // by the leader's clock
    int count = 0;
  };

  /// By the leader, the follower and the partition, since the two were first seen to diverge.
  std::map<std::tuple<std::string, std::string, std::string>, Fetches> served_;
};

}  // namespace faultline::harness
