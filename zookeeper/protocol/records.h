// The records that requests and responses share, and the records of the connection handshake. They
// follow zookeeper.jute of version 3.9.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <vector>

#include "zookeeper/protocol/codes.h"
#include "zookeeper/protocol/jute.h"

namespace faultline::zookeeper {

/// A principal: {"digest", "alice:HASH"}, {"ip", "10.0.0.0/8"}, {"world", "anyone"}.
struct Id {
  std::string scheme;
  std::string id;

  auto operator<=>(const Id&) const = default;
  static bool fields(auto& io, auto& self) { return io(self.scheme, self.id); }
};

struct AclEntry {
  std::int32_t permissions = 0;
  Id id;

  auto operator<=>(const AclEntry&) const = default;
  static bool fields(auto& io, auto& self) { return io(self.permissions, self.id); }
};
using Acl = std::vector<AclEntry>;

/// Returns an ACL that gives every client all permissions.
inline Acl open_acl() { return {{permission::all, {"world", "anyone"}}}; }

struct Stat {
  Zxid czxid = 0;          // The transaction that created the znode.
  Zxid mzxid = 0;          // The transaction that last set the znode's data.
  std::int64_t ctime = 0;  // The creation time, in milliseconds since 1970.
  std::int64_t mtime = 0;
  std::int32_t version = 0;   // The number of times that the data was set.
  std::int32_t cversion = 0;  // The number of times that a child was created or deleted.
  std::int32_t aversion = 0;  // The number of times that the ACL was set.
  SessionId ephemeral_owner = 0;
  std::int32_t data_length = 0;
  std::int32_t num_children = 0;
  Zxid pzxid = 0;  // The transaction that last created or deleted a child.

  bool operator==(const Stat&) const = default;
  static bool fields(auto& io, auto& self) {
    return io(self.czxid, self.mzxid, self.ctime, self.mtime, self.version, self.cversion,
              self.aversion, self.ephemeral_owner, self.data_length, self.num_children, self.pzxid);
  }
};

inline constexpr std::size_t password_bytes = 16;

/// Reads or writes the last field of the two records below. Old clients omit the field, and the
/// server's response then omits it too.
bool read_only_field(auto& io, auto& read_only) {
  if constexpr (std::remove_reference_t<decltype(io)>::reads) {
    return io.remaining() == 0 || io(read_only.emplace());
  } else {
    return !read_only || io(*read_only);
  }
}

/// The first frame of a connection.
struct ConnectRequest {
  std::int32_t protocol_version = 0;
  Zxid last_zxid_seen = 0;
  std::int32_t timeout_ms = 0;
  SessionId session = 0;  // 0 requests a new session.
  std::string password{};
  std::optional<bool> read_only{};

  static bool fields(auto& io, auto& self) {
    return io(self.protocol_version, self.last_zxid_seen, self.timeout_ms, self.session,
              self.password) &&
           read_only_field(io, self.read_only);
  }
};

struct ConnectResponse {
  std::int32_t protocol_version = 0;
  std::int32_t timeout_ms = 0;  // 0 means that the session has expired.
  SessionId session = 0;
  std::string password = std::string(password_bytes, '\0');
  std::optional<bool> read_only{};

  static bool fields(auto& io, auto& self) {
    return io(self.protocol_version, self.timeout_ms, self.session, self.password) &&
           read_only_field(io, self.read_only);
  }
};

/// Begins each frame that a server sends after the ConnectResponse.
struct ResponseHeader {
  std::int32_t xid = 0;
  /// For a response, the zxid of the state that the response reflects. For an event, the zxid of
  /// the change, or -1 if the change happened before the watch was restored.
  Zxid zxid = 0;
  ErrorCode error = ErrorCode::ok;

  static bool fields(auto& io, auto& self) { return io(self.xid, self.zxid, self.error); }
};

/// Follows a header with xid::event.
struct WatchEvent {
  EventType type = EventType::created;
  std::string path{};
  std::int32_t state = 3;  // SyncConnected

  bool operator==(const WatchEvent&) const = default;
  static bool fields(auto& io, auto& self) { return io(self.type, self.state, self.path); }
};

}  // namespace faultline::zookeeper
