// ShareRelay passes the decisions of each broker about share groups to a test's ShareListener.
#pragma once

#include "broker/share/manager.h"
#include "harness/systems/broker/monitors/monitor.h"
#include "harness/systems/broker/monitors/share_listener.h"

namespace faultline::harness {

class ShareRelay final : public Monitor {
 public:
  ShareRelay(WatchedCluster& cluster, const ShareListener& listener)
      : Monitor(cluster, Works::always), listener_(listener) {}

  void opened(const BrokerHost& host, Broker& broker) override {
    if (!broker.config().has_broker_role()) return;
    broker.shares().observe([this, node = host.node_id()](const share::Observation& seen) {
      listener_.decided(node, seen);
    });
  }
  void closing(const BrokerHost& host) override { listener_.ended(host.node_id()); }

 private:
  const ShareListener& listener_;
};

}  // namespace faultline::harness
