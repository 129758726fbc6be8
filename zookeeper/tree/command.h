// A Command is the unit that a server appends to the log. It holds every input of the decision,
// such as the time and the client's identities, so that all replicas decide the same way. The
// format is in docs/internals/formats/zookeeper.md.
#pragma once

#include <cstdint>
#include <string>

#include "zookeeper/protocol/jute.h"
#include "zookeeper/tree/acl.h"

namespace faultline::zookeeper {

struct Command {
  enum class Kind : std::int8_t {
    open,  // Opens a session.
    /// Moves a session to another connection and begins its next epoch, if it is still in `epoch`.
    resume,
    /// Changes nothing. Once a server has applied its own barrier, it has also applied everything
    /// that was committed earlier.
    barrier,
    request,  // Carries a client's request.
    // Only the leader makes the following commands.
    expire,     // Ends a session, if it is still in `epoch`.
    reap,       // Deletes a container or TTL znode, if it is still due.
    configure,  // Sets the members of the ensemble from the leader's zoo.cfg.
  };

  Kind kind = Kind::barrier;
  /// The server uses the ticket to find the connection that waits for this command.
  std::uint64_t ticket = 0;
  SessionId session = 0;
  std::int64_t epoch = 0;
  std::int64_t sequence = 0;  // The request's number within its epoch, starting at 1.
  /// The milliseconds since 1970, on the clock of the server that created the command.
  std::int64_t time_ms = 0;
  std::int32_t timeout_ms = 0;
  std::string password{};
  Identities identities{};
  Slice request{};     // The request's bytes, as the client sent them.
  std::string text{};  // Either the path to reap or the members to configure.

  static bool fields(auto& io, auto& self) {
    if (!io(self.kind)) return false;
    switch (self.kind) {
      case Kind::open: return io(self.ticket, self.timeout_ms, self.password);
      case Kind::resume: return io(self.ticket, self.session, self.epoch, self.timeout_ms);
      case Kind::barrier: return io(self.ticket);
      case Kind::request:
        return io(self.session, self.epoch, self.sequence, self.time_ms, self.identities,
                  self.request);
      case Kind::expire: return io(self.session, self.epoch);
      case Kind::reap:
      case Kind::configure: return io(self.time_ms, self.text);
    }
    return true;
  }
};

}  // namespace faultline::zookeeper
