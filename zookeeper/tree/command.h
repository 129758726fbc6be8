// Command: what a server puts into the log. It holds everything that the decision depends on, such as the time and the client's
// identities, so that every replica decides alike. Format: docs/internals/formats/zookeeper.md.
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
    /// Changes nothing. Once its server has applied it, that server has everything that was
    /// committed before.
    barrier,
    request,  // Carries a client's request.
    // Only the leader makes the following commands.
    expire,     // Ends a session, if it is still in `epoch`.
    reap,       // Deletes a container or TTL znode, if it is still due.
    configure,  // Sets the members of the ensemble from the leader's zoo.cfg.
  };

  Kind kind = Kind::barrier;
  std::uint64_t ticket = 0;  // lets the server find the connection that waits for this command
  SessionId session = 0;
  std::int64_t epoch = 0;
  std::int64_t sequence = 0;  // the request's number within its epoch, from 1
  std::int64_t time_ms = 0;   // since 1970, by the clock of the server that has made the command
  std::int32_t timeout_ms = 0;
  std::string password{};
  Identities identities{};
  Slice request{};     // as the client has sent it
  std::string text{};  // the path to reap; the members to configure

  static bool fields(auto& io, auto& self) {
    if (!io(self.kind)) return false;
    switch (self.kind) {
      case Kind::open: return io(self.ticket, self.timeout_ms, self.password);
      case Kind::resume: return io(self.ticket, self.session, self.epoch, self.timeout_ms);
      case Kind::barrier: return io(self.ticket);
      case Kind::request: return io(self.session, self.epoch, self.sequence, self.time_ms, self.identities, self.request);
      case Kind::expire: return io(self.session, self.epoch);
      case Kind::reap:
      case Kind::configure: return io(self.time_ms, self.text);
    }
    return true;
  }
};

}  // namespace faultline::zookeeper
