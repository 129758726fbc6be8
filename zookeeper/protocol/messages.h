// Requests and replies. One struct covers all requests, and another covers all replies. The
// operation code determines which members are on the wire.
//
//   request   xid:int32 code:int32 fields
//   response  xid:int32 zxid:int64 error:int32 fields       the fields only if there is no error
//   multi     (code:int32 false error:int32 fields)* -1 true -1
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "zookeeper/protocol/records.h"

namespace faultline::zookeeper {

/// An operation on one znode, by itself or in a multi.
struct Operation {
  OpCode code = OpCode::ping;
  std::string path{};  // For getEphemerals, this is a path prefix.
  Data data{};
  Acl acl{};
  std::int32_t version = any_version;
  CreateMode mode = CreateMode::persistent;
  std::int64_t ttl_ms = -1;
  bool watch = false;      // Only reads use this field.
  bool recursive = false;  // Only addWatch uses this field.
  /// Only checkWatches and removeWatches use this field.
  WatcherType watcher_type = WatcherType::any;
};

/// The watches that a client had on its last connection.
struct WatchSet {
  Zxid last_zxid_seen = 0;
  std::vector<std::string> data{};
  std::vector<std::string> exist{};  // The watches on znodes that did not exist.
  std::vector<std::string> children{};
  std::vector<std::string> persistent{};  // Only setWatches2 has these two lists.
  std::vector<std::string> recursive{};
};

/// Each string is a comma-separated list. Either `members` is empty, or both `joining` and
/// `leaving` are.
struct Reconfig {
  std::string joining{};
  std::string leaving{};
  std::string members{};
  std::int64_t from_version = -1;  // The expected configuration version, or -1 for any version.
};

struct Request {
  std::int32_t xid = 0;
  Operation operation{};
  std::vector<Operation> multi{};
  Id credentials{};  // The credentials of an auth request, such as {"digest", "alice:PASSWORD"}.
  WatchSet watches{};
  Reconfig reconfig{};

  OpCode code() const { return operation.code; }
  /// An operation that is not known has no fields.
  static bool fields(JuteReader& io, Request& self);
  static bool fields(JuteWriter& io, const Request& self);
};

/// The outcome of an operation. Before parsing a reply, set `code` to the request's code.
struct Reply {
  OpCode code = OpCode::ping;
  /// The error in the response header. A failed multi still has `ok` here. Its errors are in its
  /// individual replies, which then have OpCode::error.
  ErrorCode error = ErrorCode::ok;
  std::string path{};
  Data data{};
  Stat stat{};
  std::vector<std::string> names{};  // The names of children, or the paths of ephemeral znodes.
  Acl acl{};
  std::vector<Id> ids{};
  std::int32_t count = 0;
  std::vector<Reply> multi{};

  /// Returns `error` or, for a multi, the error of its first failed operation.
  ErrorCode first_error() const;
  static bool fields(JuteReader& io, Reply& self);
  static bool fields(JuteWriter& io, const Reply& self);
};

/// These functions return readable text, such as "create /locks/lock- (ephemeral, sequential)" or
/// "/locks/lock-0000000007".
std::string to_string(const Request& request);
std::string to_string(const Reply& reply);

}  // namespace faultline::zookeeper
