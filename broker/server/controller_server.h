// ControllerServer: the network server of a controller. One port accepts two kinds of traffic: the
// brokers' Kafka requests to the active controller, and the streams of the metadata quorum. The
// first frame distinguishes them (quorum/wire/frame.h). Both kinds are only for the cluster's
// nodes. Other peers can only send describe requests to this port. Admin clients change the cluster
// through a broker.
#pragma once

#include "broker/node/broker.h"
#include "broker/server/connection_server.h"
#include "runtime/env.h"

namespace faultline {

class ControllerDispatcher final : public RequestStarter {
 public:
  /// `decisions` holds the fibers of the requests in progress.
  ControllerDispatcher(const Clock& clock, Broker& broker, TaskGroup& decisions)
      : clock_(clock), broker_(broker), decisions_(decisions) {}

  quorum::Authenticator& authenticator() override { return broker_.quorum().authenticator(); }
  Meters* meters() override { return broker_.meters(); }
  bool trusts_all_peers() const override { return broker_.config().trusts_all_peers(); }
  bool is_for_nodes() const override { return true; }
  Result<const metadata::ClusterImage*> current_metadata() override { return &broker_.image(); }
  /// Errors: unsupported (an API or version that is not served here), malformed, truncated: the
  /// connection is to be closed.
  Result<FinishRequest> start(const Slice& frame, Caller& caller) override;
  bool take_over(Stream& stream, const Slice& first_frame, const NextFrame& next) override;

 private:
  const Clock& clock_;
  Broker& broker_;
  TaskGroup& decisions_;
};

class ControllerServer {
 public:
  /// Requires: `broker` has the role of a controller.
  ControllerServer(Env& env, Broker& broker, Admission& admission);

  /// Binds the listener. Errors: as Network::listen.
  Result<> listen();
  /// These forward to ConnectionServer.
  const Endpoint& local() const { return connections_.local(); }
  Result<> run() { return connections_.run(); }
  void stop() { connections_.stop(); }
  std::size_t connection_count() const { return connections_.connection_count(); }

 private:
  // These members never change.
  Broker& broker_;
  // These members change, and exist only in memory.
  TaskGroup decisions_;
  ControllerDispatcher dispatcher_;
  ClientGate gate_;
  ConnectionServer connections_;
};

}  // namespace faultline
