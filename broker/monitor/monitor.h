// BrokerMonitor: all that a broker or controller shows to its operator: the endpoint of metrics.listener, and the changes of the
// cluster and of the quorum in the log. docs/internals/decisions/0033-monitoring.md
//
// It exists before the Broker and after it, because /health has to respond while the logs are recovered and closed. Without
// metrics.listener and BrokerConfig::reports_changes it does nothing, so it costs a simulated run neither time nor events.
#pragma once

#include "broker/monitor/cluster_reporter.h"
#include "broker/monitor/metrics.h"
#include "monitor/endpoint.h"
#include "quorum/node/reporter.h"

namespace faultline {

class BrokerMonitor {
 public:
  /// Both arguments outlive this.
  BrokerMonitor(Env& env, const BrokerConfig& config);

  /// Binds metrics.listener, if it is set. Errors: invalid_argument; as Network::listen.
  Result<> listen();
  /// Whether run() has anything to do.
  bool is_wanted() const { return config_.reports_changes || !config_.metrics_listener.empty(); }
  /// Watches `broker` until it is cancelled. Call it only once. Requires: this object outlives
  /// `broker`. Errors: cancelled.
  Result<> run(Broker& broker, Event& stop);

 private:
  std::string why_not_ready(Broker& broker, const Event& stop) const;
  void write_metrics(monitor::MetricsPage& page, Broker& broker);

  Env& env_;
  const BrokerConfig& config_;
  quorum::Reporter quorum_;
  ClusterReporter cluster_;
  NodeMetrics node_;
  monitor::HttpEndpoint endpoint_;
};

}  // namespace faultline
