// Attaches the monitors of disks, which the broker shares with other systems, to the brokers'
// hosts.
#pragma once

#include <deque>

#include "harness/systems/broker/monitors/monitor.h"
#include "harness/systems/broker_disks/log_erasure_monitor.h"
#include "harness/systems/quorum/durability_monitor.h"
#include "harness/systems/quorum/erasure_monitor.h"

namespace faultline::harness {

/// Gives each host a DurabilityMonitor.
class DiskClaims final : public Monitor {
 public:
  using Monitor::Monitor;

  DurabilityMonitor& of(const BrokerHost& host) { return disks_[host.node().value()]; }

  void added(const BrokerHost& host) override;
  void started(const BrokerHost& host) override { of(host).started(); }
  void opened(const BrokerHost& host, Broker& broker) override { of(host).watch(broker.quorum()); }

 private:
  std::deque<DurabilityMonitor> disks_;  // By node.
};

/// No server may erase data without a cause, also beyond the fault model.
class DiskErasures final : public Monitor {
 public:
  explicit DiskErasures(WatchedCluster& cluster) : Monitor(cluster, Works::always) {}

  void added(const BrokerHost& host) override;
  void opened(const BrokerHost& host, Broker& broker) override {
    logs_.note_opened(host.node(), broker);
  }
  void after_power_loss() override;

 private:
  ErasureMonitor erasures_{state_.run};
  LogErasureMonitor logs_{state_.run, erasures_};
};

}  // namespace faultline::harness
