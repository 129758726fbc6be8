// Requests and replies. Each is one struct for all operations, and its code says which members are on the wire.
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
  std::string path{};  // for getEphemerals, a path prefix
  Data data{};
  Acl acl{};
  std::int32_t version = any_version;
  CreateMode mode = CreateMode::persistent;
  std::int64_t ttl_ms = -1;
  bool watch = false;                           // used by reads
  bool recursive = false;                       // used by addWatch
  WatcherType watcher_type = WatcherType::any;  // used by checkWatches and removeWatches
};

/// The watches that a client had on its last connection.
struct WatchSet {
  Zxid last_zxid_seen = 0;
  std::vector<std::string> data{};
  std::vector<std::string> exist{};  // on znodes that were missing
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
  std::int64_t from_version = -1;  // the expected configuration version; -1: any
};

struct Request {
  std::int32_t xid = 0;
  Operation operation{};
  std::vector<Operation> multi{};
  Id credentials{};  // used by auth: {"digest", "alice:PASSWORD"}
  WatchSet watches{};
  Reconfig reconfig{};

  OpCode code() const { return operation.code; }
  /// An operation that is not known has no fields.
  static bool fields(JuteReader& io, Request& self);
  static bool fields(JuteWriter& io, const Request& self);
};

/// The outcome of an operation. To read one, set `code` to that of the request first.
struct Reply {
  OpCode code = OpCode::ping;
  /// The error in the response header. The header of a multi says ok even after a failure; then
  /// each of its replies has OpCode::error and an error.
  ErrorCode error = ErrorCode::ok;
  std::string path{};
  Data data{};
  Stat stat{};
  std::vector<std::string> names{};  // the names of children, or the paths of ephemerals
  Acl acl{};
  std::vector<Id> ids{};
  std::int32_t count = 0;
  std::vector<Reply> multi{};

  /// Returns `error` or, for a multi, the error of its first failed operation.
  ErrorCode first_error() const;
  static bool fields(JuteReader& io, Reply& self);
  static bool fields(JuteWriter& io, const Reply& self);
};

/// For people: "create /locks/lock- (ephemeral, sequential)", "/locks/lock-0000000007".
std::string to_string(const Request& request);
std::string to_string(const Reply& reply);

}  // namespace faultline::zookeeper
