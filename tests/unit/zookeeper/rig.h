// A test rig that wraps a State and numbers each session's requests as a server would. It also has
// shorthands for operations.
#pragma once

#include <string>
#include <vector>

#include "catch2.h"
#include "zookeeper/tree/snapshot.h"

namespace faultline::zookeeper {

inline Operation create(const std::string& path, CreateMode mode = CreateMode::persistent,
                        const Acl& acl = open_acl()) {
  return {.code = OpCode::create, .path = path, .acl = acl, .mode = mode};
}
inline Operation erase(const std::string& path) { return {.code = OpCode::remove, .path = path}; }
inline Operation set(const std::string& path, std::string_view data) {
  return {.code = OpCode::set_data, .path = path, .data = Slice::copy_of(data)};
}
inline Request multi(const std::vector<Operation>& operations) {
  return {.operation = {.code = OpCode::multi}, .multi = operations};
}

struct Rig {
  State state = State::initial();
  std::int64_t time_ms = 1000;
  Identities identities{};

  Outcome apply(const Command& command) { return state.apply(command).value(); }
  SessionId open() {
    return apply({.kind = Command::Kind::open, .timeout_ms = 4000, .password = "secret"}).session;
  }

  /// Builds the next command of the session's current connection.
  Command command(SessionId session, const Request& request) const {
    return {.kind = Command::Kind::request,
            .session = session,
            .epoch = state.sessions.at(session).epoch,
            .sequence = state.sessions.at(session).sequence + 1,
            .time_ms = time_ms,
            .identities = identities,
            .request = to_jute(request)};
  }
  Outcome send(SessionId session, const Request& request) {
    return apply(command(session, request));
  }
  ErrorCode write(SessionId session, const Operation& operation) {
    return send(session, {.operation = operation}).reply.error;
  }

  bool has(std::string_view path) const { return state.tree.find(path) != nullptr; }
  std::string snapshot() { return std::string(as_text(encode_snapshot(state))); }
};

}  // namespace faultline::zookeeper
