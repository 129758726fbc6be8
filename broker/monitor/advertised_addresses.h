// AdvertisedAddresses: finds out who responds at the addresses that this broker advertises.
//
// If another broker does, clients and followers would be sent there for the partitions that this
// broker leads. So this broker stays fenced until it finds itself at that address.
//
// The broker dials each address itself, because a client sees only one listener. An address at
// which nothing responds proves nothing, since it may be reachable only from outside. An address
// at which the broker has once found itself is not checked again, so that a later mistake in DNS
// or in a load balancer cannot fence brokers that serve.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "broker/node/broker.h"

namespace faultline {

class AdvertisedAddresses {
 public:
  explicit AdvertisedAddresses(Env& env) : env_(env) {}

  /// Checks the addresses until the calling fiber is cancelled. Requires: the broker role, and the
  /// listeners are bound. Errors: cancelled.
  Result<> run(Broker& broker);
  /// Returns why the broker stays fenced, or an empty string if it does not.
  std::string conflict() const { return conflicts_.empty() ? "" : conflicts_.begin()->second; }
  /// Returns the conflicts. Also returns each address at which this broker has not found itself,
  /// and which another unfenced broker advertises too.
  std::vector<raft::NodeProblem> findings(const Broker& broker) const;

 private:
  enum class Found : std::uint8_t { this_broker, another_broker, unknown_server, nothing };
  struct Attempt {
    Found found = Found::nothing;
    std::string responder{};  // Describes another broker.
  };

  void watch(Broker& broker, const ListenerConfig& listener);
  Attempt dial(Broker& broker, const ListenerConfig& listener);
  Attempt ask(Broker& broker, client::Connection& connection, Time deadline);

  Env& env_;
  // The key of these maps is the name of a listener.
  std::map<std::string, Endpoint> unconfirmed_;
  std::map<std::string, std::string> conflicts_;
};

}  // namespace faultline
