// BrokerMonitor: provides everything that a broker or controller shows to its operator. It serves
// the metrics.listener endpoint, logs the changes of the cluster and the quorum, and checks the
// node's settings for an operator's mistakes. See docs/internals/design/broker.md#monitoring.
//
// The monitor is created before the Broker and outlives it, because /health must respond while the
// logs are being recovered or closed. Without metrics.listener and BrokerConfig::reports_changes
// the monitor does nothing, so it adds neither time nor events to a simulated run.
#pragma once

#include "broker/monitor/advertised_addresses.h"
#include "broker/monitor/cluster_reporter.h"
#include "broker/monitor/metrics.h"
#include "broker/monitor/next_start.h"
#include "monitor/endpoint.h"
#include "quorum/node/reporter.h"

namespace faultline {

class BrokerMonitor {
 public:
  /// Both arguments must outlive this object.
  BrokerMonitor(Env& env, const BrokerConfig& config);

  /// Binds metrics.listener, if it is set. Errors: invalid_argument; as Network::listen.
  Result<> listen();
  /// Whether run() has anything to do.
  bool is_wanted() const { return config_.reports_changes || !config_.metrics_listener.empty(); }
  /// Watches `broker` until the calling fiber is cancelled. Call this function only once. Requires:
  /// this object outlives `broker`. `awaited` is BrokerWatch::awaited. Errors: cancelled.
  Result<> run(Broker& broker, Event& stop, const ReadSettings& read_settings,
               const std::function<std::string(Broker&)>& awaited);

 private:
  std::string why_not_ready(Broker& broker, const Event& stop) const;
  Result<> publish_findings(Broker& broker);
  Result<> await_copies(Broker& broker, const std::function<std::string(Broker&)>& awaited);
  void write_metrics(monitor::MetricsPage& page, Broker& broker);

  Env& env_;
  const BrokerConfig& config_;
  quorum::Reporter quorum_;
  ClusterReporter cluster_;
  NodeMetrics node_;
  AdvertisedAddresses advertised_;
  NextStart next_start_;
  /// What the broker has yet to get after its start. Once it is empty it stays so, because a broker
  /// that falls behind later still serves its clients.
  std::string awaited_ = "the broker has not compared its replicas yet";
  monitor::HttpEndpoint endpoint_;
};

}  // namespace faultline
