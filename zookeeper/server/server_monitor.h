// ServerMonitor: what a ZooKeeper server shows to its operator: the endpoint of metricsProvider.httpPort, and the changes of the
// quorum in the log. It exists before the replica and after it, so /health responds while the server waits for the others.
#pragma once

#include "monitor/endpoint.h"
#include "quorum/node/reporter.h"
#include "zookeeper/server/service.h"

namespace faultline::zookeeper {

class ServerMonitor {
 public:
  /// Both arguments outlive this.
  ServerMonitor(Env& env, const ServerConfig& config) : env_(env), config_(config), quorum_(env), endpoint_(env) {}

  /// Binds the port, if one is set. Errors: as Network::listen.
  Result<> listen();
  /// Whether run() has anything to do.
  bool is_wanted() const { return config_.reports_changes || config_.metrics_port >= 0; }
  /// Watches `service` until the fiber is cancelled. Call it only once.
  /// Requires: this object outlives the service's replica. Errors: cancelled.
  Result<> run(Service& service, const tls::Context* tls);

 private:
  void write_metrics(monitor::MetricsPage& page, const Service& service);

  Env& env_;
  const ServerConfig& config_;
  const Time began_ = env_.clock.now();
  quorum::Reporter quorum_;
  monitor::HttpEndpoint endpoint_;
};

}  // namespace faultline::zookeeper
