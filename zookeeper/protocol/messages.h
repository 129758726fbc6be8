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
  std::string path{};  // of getEphemerals: a prefix
  Data data{};
  Acl acl{};
  std::int32_t version = any_version;
  CreateMode mode = CreateMode::persistent;
  std::int64_t ttl_ms = -1;
  bool watch = false;                           // of a read
  bool recursive = false;                       // of addWatch
  WatcherType watcher_type = WatcherType::any;  // of checkWatches and removeWatches
};

/// The watches that a client had on its last connection.
struct WatchSet {
  Zxid last_zxid_seen = 0;
  std::vector<std::string> data{};
  std::vector<std::string> exist{};  // on znodes that were missing
  std::vector<std::string> children{};
  std::vector<std::string> persistent{};  // these two only in setWatches2
  std::vector<std::string> recursive{};
};

/// Each text is a list with commas. Either `members` or the other two are empty.
struct Reconfig {
  std::string joining{};
  std::string leaving{};
  std::string members{};
  std::int64_t from_version = -1;  // of the configuration; -1: any
};

struct Request {
  std::int32_t xid = 0;
  Operation operation{};
  std::vector<Operation> multi{};
  Id credentials{};  // of auth: {"digest", "alice:PASSWORD"}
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
  /// In the header. The header of a multi says ok, and after a failure each of its replies has OpCode::error and an error.
  ErrorCode error = ErrorCode::ok;
  std::string path{};
  Data data{};
  Stat stat{};
  std::vector<std::string> names{};  // of children; the paths of ephemerals
  Acl acl{};
  std::vector<Id> ids{};
  std::int32_t count = 0;
  std::vector<Reply> multi{};

  /// `error`, or that of the first operation of a multi that has failed.
  ErrorCode first_error() const;
  static bool fields(JuteReader& io, Reply& self);
  static bool fields(JuteWriter& io, const Reply& self);
};

/// For people: "create /locks/lock- (ephemeral, sequential)", "/locks/lock-0000000007".
std::string to_string(const Request& request);
std::string to_string(const Reply& reply);

}  // namespace faultline::zookeeper
