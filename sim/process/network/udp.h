// Udp handles the datagrams of a supervised program, following udp(7).
//
// UDP has no timers, so the program gets real sockets of its container. A datagram for another host
// goes over the simulated network instead. The supervisor there hands it to its own kernel, with
// the sender's address.
#pragma once

#include "sim/process/container/container.h"
#include "sim/process/network/relay.h"
#include "sim/process/network/socket_calls.h"

namespace faultline::sim::process {

class Udp {
 public:
  Udp(Env& env, Container& container, Relay& relay)
      : env_(env), container_(container), relay_(relay) {}

  static bool is_udp(const Descriptor& file);
  Outcome bind(const Descriptor& file, const RawAddress& address);
  /// Gives the socket a port, if it has none. Returns: its port.
  std::uint16_t ensure_port(const Descriptor& file);
  /// Returns: nothing if the kernel is to send the datagram.
  std::optional<long> before_send(const Thread& thread, const Descriptor& file,
                                  const Message& message);

 private:
  void begin_to_receive();
  void deliver(const Datagram& datagram) const;

  Env& env_;
  Container& container_;
  Relay& relay_;
  EphemeralPorts ephemeral_;
  bool is_receiving_ = false;
};

}  // namespace faultline::sim::process
