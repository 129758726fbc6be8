// The numeric codes of ZooKeeper's wire protocol, as of version 3.9.
// docs/guides/servers/zookeeper.md lists what each operation does.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace faultline::zookeeper {

/// The number of a transaction. Each write gets the next zxid, even if the write fails. Opening and
/// closing a session also take a zxid.
using Zxid = std::int64_t;
using SessionId = std::int64_t;

enum class OpCode : std::int32_t {
  /// Like delete_container, this code occurs only in Apache ZooKeeper's transaction logs.
  create_session = -10,
  close = -11,
  error = -1,  // This code marks the result of an operation in a failed multi.
  create = 1,
  remove = 2,
  exists = 3,
  get_data = 4,
  set_data = 5,
  get_acl = 6,
  set_acl = 7,
  get_children = 8,
  sync = 9,
  ping = 11,
  get_children2 = 12,
  check = 13,
  multi = 14,
  create2 = 15,
  reconfig = 16,
  check_watches = 17,
  remove_watches = 18,
  create_container = 19,
  delete_container = 20,
  create_ttl = 21,
  multi_read = 22,
  auth = 100,
  set_watches = 101,
  sasl = 102,
  get_ephemerals = 103,
  get_all_children_number = 104,
  set_watches2 = 105,
  add_watch = 106,
  who_am_i = 107,
};

enum class ErrorCode : std::int32_t {
  ok = 0,
  runtime_inconsistency = -2,  // An earlier operation of the same multi has failed.
  connection_loss = -4,        // The client generates this error. The outcome is unknown.
  marshalling_error = -5,
  unimplemented = -6,
  bad_arguments = -8,
  new_config_no_quorum = -13,
  reconfig_in_progress = -14,
  no_node = -101,
  no_auth = -102,
  bad_version = -103,
  no_children_for_ephemerals = -108,
  node_exists = -110,
  not_empty = -111,
  session_expired = -112,
  invalid_acl = -114,
  auth_failed = -115,
  no_watcher = -121,
  reconfig_disabled = -123,
  quota_exceeded = -125,
};

enum class CreateMode : std::int32_t {
  persistent,
  ephemeral,
  persistent_sequential,
  ephemeral_sequential,
  container,
  ttl,
  ttl_sequential,
};

enum class EventType : std::int32_t { created = 1, deleted, data_changed, children_changed };

/// The watcher type argument of checkWatches and removeWatches.
enum class WatcherType : std::int32_t { children = 1, data, any, persistent, recursive };

/// The bits of an ACL entry.
namespace permission {
inline constexpr std::int32_t read = 1;
inline constexpr std::int32_t write = 2;
inline constexpr std::int32_t create = 4;
inline constexpr std::int32_t remove = 8;
inline constexpr std::int32_t admin = 16;
inline constexpr std::int32_t all = 31;
}  // namespace permission

/// Special values that clients and servers use instead of a request number.
namespace xid {
inline constexpr std::int32_t event = -1;
inline constexpr std::int32_t ping = -2;
inline constexpr std::int32_t auth = -4;
inline constexpr std::int32_t set_watches = -8;
}  // namespace xid

inline constexpr std::int32_t any_version = -1;

constexpr bool is_create(OpCode code) {
  return code == OpCode::create || code == OpCode::create2 || code == OpCode::create_container ||
         code == OpCode::create_ttl;
}
/// Returns whether the operation goes through the log.
constexpr bool is_logged(OpCode code) {
  return is_create(code) || code == OpCode::remove || code == OpCode::set_data ||
         code == OpCode::set_acl || code == OpCode::multi || code == OpCode::reconfig ||
         code == OpCode::sync || code == OpCode::close;
}
constexpr bool is_sequential(CreateMode mode) {
  return mode == CreateMode::persistent_sequential || mode == CreateMode::ephemeral_sequential ||
         mode == CreateMode::ttl_sequential;
}
constexpr bool is_ephemeral(CreateMode mode) {
  return mode == CreateMode::ephemeral || mode == CreateMode::ephemeral_sequential;
}
constexpr bool has_ttl(CreateMode mode) {
  return mode == CreateMode::ttl || mode == CreateMode::ttl_sequential;
}

/// Returns ZooKeeper's own name, such as "getData", "NoNode" or "NodeDeleted". The name is empty
/// for an operation that a client cannot send.
std::string_view name_of(OpCode code);
std::string to_string(ErrorCode error);
std::string_view name_of(EventType type);

/// Formats a session id or a zxid as ZooKeeper does, for example "0x100000000000002a".
std::string hex(std::int64_t id);

}  // namespace faultline::zookeeper
