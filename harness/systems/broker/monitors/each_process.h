// EachProcess gives every process of a server a watcher of its own, whose tables end with that
// process.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

/// A `Watcher` is made from the cluster, the host, the broker that was just opened, and the further
/// arguments of this class. Its constant `needs_broker_role` says which processes get one. If it
/// has a static function points(), its take() gets each event of those points from its process.
template <class Watcher>
class EachProcess final : public Monitor {
 public:
  template <class... Shared>
  explicit EachProcess(WatchedCluster& cluster, Shared&... shared)
      : Monitor(cluster), make_([&cluster, &shared...](const BrokerHost& host, Broker& broker) {
          return std::make_unique<Watcher>(cluster, host, broker, shared...);
        }) {
    if constexpr (requires { Watcher::points(); }) {
      subscribe(Watcher::points(), [this](const BrokerHost& host, const sim::TraceEvent& traced) {
        Watcher* const watcher = watchers_[host.node().value()].get();
        if (watcher != nullptr && host.broker() != nullptr && works_now()) watcher->take(traced);
      });
    }
  }

  /// Requires: the host's process has a watcher.
  Watcher& of(const BrokerHost& host) { return *watchers_[host.node().value()]; }

  void added(const BrokerHost& /*host*/) override { watchers_.emplace_back(); }
  void started(const BrokerHost& host) override { watchers_[host.node().value()].reset(); }
  void opened(const BrokerHost& host, Broker& broker) override {
    if (!Watcher::needs_broker_role || broker.config().has_broker_role())
      watchers_[host.node().value()] = make_(host, broker);
  }

 private:
  const std::function<std::unique_ptr<Watcher>(const BrokerHost&, Broker&)> make_;
  std::vector<std::unique_ptr<Watcher>> watchers_;  // By node.
};

}  // namespace faultline::harness
