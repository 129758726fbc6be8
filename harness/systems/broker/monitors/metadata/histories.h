// Checks for diverged histories in a cluster of brokers. This file presents the servers to the
// HistoryMonitor. It also checks the replication of partitions, which does not go through the
// quorum.
#pragma once

#include <map>
#include <string>
#include <tuple>

#include "harness/systems/broker/monitors/monitor.h"
#include "harness/systems/quorum/history_monitor.h"

namespace faultline::harness {

class BrokerHistories final : public Monitor {
 public:
  explicit BrokerHistories(WatchedCluster& cluster);

  void opened(const BrokerHost& host, Broker& broker) override {
    histories_.watch(host.name(), broker.quorum());
  }
  void wiped(const BrokerHost& host) override { histories_.forget(host.name()); }
  void tick(RunningServers servers) override;
  /// See HistoryMonitor::settle().
  void settle() { histories_.settle(); }

 private:
  struct Fetches {
    Time last;  // The time of the last fetch, on the leader's clock.
    int count = 0;
  };

  void check_fetches();

  HistoryMonitor histories_;
  /// The fetches served since leader and follower were first seen to diverge, keyed by leader,
  /// follower and partition.
  std::map<std::tuple<std::string, std::string, std::string>, Fetches> served_;
};

}  // namespace faultline::harness
