// How a server tells the process that started it that clients can connect. That is systemd, a real
// run or `faultline cluster`. No library is needed, because the sd_notify(3) protocol is a single
// datagram to the socket in NOTIFY_SOCKET.
#pragma once

#include <string>

#include "base/result.h"
#include "sim/process/descriptor.h"

namespace faultline::harness {

/// Does nothing without NOTIFY_SOCKET, or if a ReadinessListener no longer waits. Another failure
/// is printed on stderr, and the server goes on.
void notify_ready();

/// The starter's side. Each start of a server needs its own, so that no earlier process counts.
class ReadinessListener {
 public:
  /// Errors: resource_exhausted.
  static Result<ReadinessListener> open();

  /// Returns the NAME=VALUE to put into the server's environment.
  std::string variable() const { return "NOTIFY_SOCKET=" + name_; }
  /// It is readable when has_heard_ready() has a message to look at.
  const sim::process::Descriptor& socket() const { return socket_; }
  /// Does not block. Only messages of this user or of root count. Once true, it stays true.
  bool has_heard_ready();

 private:
  ReadinessListener(std::string name, sim::process::Descriptor socket)
      : name_(std::move(name)), socket_(std::move(socket)) {}

  std::string name_;
  sim::process::Descriptor socket_;
  bool has_heard_ready_ = false;
};

}  // namespace faultline::harness
