// State: the tree and the sessions. It is a pure state machine, and apply() makes every decision.
// No server checks a write against its own copy first, so two replicas that have applied the same
// commands are equal.
//
// A request may reach the log twice, out of order (quorum/node/proposer.h), or after its client has
// moved to another server. Each connection of a session therefore has an epoch and numbers its
// requests. A request takes effect only if it has the current epoch and the next sequence number.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "zookeeper/tree/command.h"
#include "zookeeper/tree/members.h"
#include "zookeeper/tree/transaction.h"

namespace faultline::zookeeper {

struct Session {
  std::string password{};
  std::int32_t timeout_ms = 0;
  std::int64_t epoch = 0;     // The number of times that the session was resumed.
  std::int64_t sequence = 0;  // The number of the last request of this epoch that took effect.

  bool operator==(const Session&) const = default;
  static bool fields(auto& io, auto& self) {
    return io(self.password, self.timeout_ms, self.epoch, self.sequence);
  }
};

/// The result of applying a command.
struct Outcome {
  bool is_ignored = false;  // True if the command has changed nothing and gets no reply.
  SessionId session = 0;
  bool ends_session = false;
  Reply reply{};  // The reply is set if the command is a request.
  std::vector<Change> changes{};
};

struct State {
  DataTree tree;
  std::map<SessionId, Session> sessions{};
  Zxid zxid = 0;  // The zxid of the last transaction.

  /// Returns a state with the znodes that ZooKeeper begins with: /, /zookeeper, and its children
  /// config and quota.
  static State initial();

  /// Errors: invalid_argument if no server would make such a command. The state is then unchanged.
  Result<Outcome> apply(const Command& command);

  /// Returns nullptr if the session has ended or never existed.
  const Session* session(SessionId id) const;
  Configuration configuration() const;
};

}  // namespace faultline::zookeeper
