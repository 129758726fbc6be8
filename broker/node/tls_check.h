// TlsCheck: finds out, for `faultline health`, whether this node's TLS would survive an election or
// a restart.
//
// Open connections outlive a change of the stores, so a working cluster proves nothing about them.
// And a node's own trust store says little about the trust stores of the others. So the node opens
// a new connection to each node that it may have to reach: once with the stores in use, and once
// with those that its next start would load, if they differ. The handshake tests one direction. For
// the other one, the node sends its certificates, and the peer says whether it would accept them.
#pragma once

#include <functional>
#include <string>

#include "broker/config/broker_config.h"
#include "broker/protocol/messages/tls_check.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {

class Broker;

/// Returns the settings that the node would be started with now. Does not suspend.
using ReadConfig = std::function<Result<BrokerConfig>()>;

class TlsCheck {
 public:
  /// Both arguments must outlive this object.
  TlsCheck(Env& env, Broker& broker) : env_(env), broker_(broker) {}

  /// Without this call, the next start is assumed to have the settings of this one.
  void read_config_with(ReadConfig read) { read_config_ = std::move(read); }

  /// Reloads the stores, and checks them. Suspends for at most the timeout of the request.
  protocol::TlsReport run(const protocol::TlsCheckRequest& request);
  /// Returns why this node would refuse to connect to a server with that certificate, or an empty
  /// string.
  std::string refusal_of(const protocol::TlsOffer& offer) const;

 private:
  Env& env_;
  Broker& broker_;
  ReadConfig read_config_;
  /// Checks run one at a time and with a pause, because each costs every other node a handshake.
  Mutex running_;
  Time next_run_at_{};
};

}  // namespace faultline
