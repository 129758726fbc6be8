// DebuggerLink carries the bytes between a debugger on this machine and its agent in a simulated
// program.
#pragma once

#include <poll.h>

#include <memory>
#include <string>
#include <vector>

#include "app/protocols/debugger_wire.h"
#include "sim/process/descriptor.h"

namespace faultline::cli {

using sim::process::Descriptor;

/// A loopback port for one debugger. A debugger can run any code, so other users are refused.
class DebuggerPort {
 public:
  /// Port 0 is any free port. Errors: address_in_use.
  static Result<DebuggerPort> open(std::uint16_t port);

  std::uint16_t number() const;
  const Descriptor& file() const { return listener_; }
  /// Takes a waiting connection. Errors: connection_refused, if another user has made it; io_error.
  Result<Descriptor> accept() const;

 private:
  Descriptor listener_;
};

class DebuggerLink {
 public:
  DebuggerLink(harness::Debugger kind, Descriptor debugger, Descriptor program)
      : wire_(harness::DebuggerWire::of(kind)),
        debugger_{std::move(debugger)},
        program_{std::move(program)} {}

  /// Moves what it can without waiting. Returns: whether any byte has moved.
  /// Errors: connection_reset or malformed, with a sentence. The link is then of no further use.
  Result<bool> pump();
  /// Ends the connection to the program, also for the duplicates of its descriptor.
  void close() const;
  /// Appends what pump() waits for.
  void add_waits(std::vector<pollfd>& files) const;
  const harness::DebuggerWire& wire() const { return *wire_; }

 private:
  struct End {
    Descriptor file;
    std::string unsent{};  // The bytes for this end.
  };

  Result<bool> copy(End& from, End& to);

  std::unique_ptr<harness::DebuggerWire> wire_;
  End debugger_;
  End program_;
};

}  // namespace faultline::cli
