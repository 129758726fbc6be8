// ClientGate: keeps a client waiting until this node has the cluster's current trust stores, users
// and ACLs, and refuses a client's certificate that the current trust store does not accept.
//
// A request that revokes a password waits until every unfenced broker has applied it (forward.h).
// So a broker whose session has lasted knows all such changes. Any other node first asks the
// controller how far the metadata reach. If no controller responds, the node goes on with what it
// knows, because a quorum without a leader changes nothing and must not stop all logins. It does
// not go on if it has not caught up since its start, or if other nodes report a leader.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "runtime/env.h"
#include "runtime/sync.h"
#include "tls/stream.h"

namespace faultline {

class Broker;

class ClientGate {
 public:
  /// Both arguments must outlive this object.
  ClientGate(Env& env, Broker& broker) : env_(env), broker_(broker) {}

  /// Returns whether a broker's listener should leave new connections in its backlog, because
  /// their handshakes would check certificates against an outdated trust store. Suspends briefly
  /// if so. Errors: cancelled.
  Result<bool> defers_handshakes(const std::string& listener);

  /// Call it before a client's login or certificate is checked. Suspends for a few seconds at most.
  /// Errors: timed_out or closed (the connection is to be closed), cancelled.
  Result<> wait_for_credentials();
  /// Call it before each request of a client that has shown a certificate. Does not suspend.
  /// Errors: invalid_argument.
  Result<> check_certificate(const std::string& listener, tls::TlsStream& stream);

  /// Returns whether this node cannot get the metadata because it has another history. ApiVersions
  /// then tells the operator why.
  bool has_other_history() const;

 private:
  Time outdated_before() const;
  Result<> ask_controller();

  // These members never change.
  Env& env_;
  Broker& broker_;
  // These members change, and exist only in memory.
  /// When the last request began to which the controller has responded.
  std::optional<Time> confirmed_at_;
  std::int64_t committed_ = 0;  // The number of metadata records in that response.
  Time next_attempt_{};
  Mutex asking_;
};

}  // namespace faultline
