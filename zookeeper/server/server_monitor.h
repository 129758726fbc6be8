// ServerMonitor serves the endpoint of metricsProvider.httpPort, and logs the quorum's changes for
// operators. The monitor is created before the replica and outlives it, so /health responds while
// the server waits for the other servers.
#pragma once

#include "monitor/endpoint.h"
#include "quorum/node/reporter.h"
#include "zookeeper/server/service.h"

namespace faultline::zookeeper {

class ServerMonitor {
 public:
  /// Both arguments must outlive the monitor.
  ServerMonitor(Env& env, const ServerConfig& config)
      : env_(env), config_(config), quorum_(env), endpoint_(env) {}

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
