#include "zookeeper/protocol/codes.h"

#include <fmt/format.h>

namespace faultline::zookeeper {

std::string_view name_of(OpCode code) {
  switch (code) {
    case OpCode::close: return "closeSession";
    case OpCode::create:
    case OpCode::create2: return "create";
    case OpCode::remove: return "delete";
    case OpCode::exists: return "exists";
    case OpCode::get_data: return "getData";
    case OpCode::set_data: return "setData";
    case OpCode::get_acl: return "getACL";
    case OpCode::set_acl: return "setACL";
    case OpCode::get_children:
    case OpCode::get_children2: return "getChildren";
    case OpCode::sync: return "sync";
    case OpCode::ping: return "ping";
    case OpCode::check: return "check";
    case OpCode::multi: return "multi";
    case OpCode::reconfig: return "reconfig";
    case OpCode::check_watches: return "checkWatches";
    case OpCode::remove_watches: return "removeWatches";
    case OpCode::create_container: return "createContainer";
    case OpCode::create_ttl: return "createTTL";
    case OpCode::multi_read: return "multiRead";
    case OpCode::auth: return "auth";
    case OpCode::set_watches:
    case OpCode::set_watches2: return "setWatches";
    case OpCode::sasl: return "sasl";
    case OpCode::get_ephemerals: return "getEphemerals";
    case OpCode::get_all_children_number: return "getAllChildrenNumber";
    case OpCode::add_watch: return "addWatch";
    case OpCode::who_am_i: return "whoAmI";
    default: return {};
  }
}

std::string to_string(ErrorCode error) {
  switch (error) {
    case ErrorCode::ok: return "OK";
    case ErrorCode::runtime_inconsistency: return "RuntimeInconsistency";
    case ErrorCode::connection_loss: return "ConnectionLoss";
    case ErrorCode::marshalling_error: return "MarshallingError";
    case ErrorCode::unimplemented: return "Unimplemented";
    case ErrorCode::bad_arguments: return "BadArguments";
    case ErrorCode::new_config_no_quorum: return "NewConfigNoQuorum";
    case ErrorCode::reconfig_in_progress: return "ReconfigInProgress";
    case ErrorCode::no_node: return "NoNode";
    case ErrorCode::no_auth: return "NoAuth";
    case ErrorCode::bad_version: return "BadVersion";
    case ErrorCode::no_children_for_ephemerals: return "NoChildrenForEphemerals";
    case ErrorCode::node_exists: return "NodeExists";
    case ErrorCode::not_empty: return "NotEmpty";
    case ErrorCode::session_expired: return "SessionExpired";
    case ErrorCode::invalid_acl: return "InvalidACL";
    case ErrorCode::auth_failed: return "AuthFailed";
    case ErrorCode::no_watcher: return "NoWatcher";
    case ErrorCode::reconfig_disabled: return "ReconfigDisabled";
    case ErrorCode::quota_exceeded: return "QuotaExceeded";
  }
  return fmt::format("error {}", static_cast<std::int32_t>(error));
}

std::string_view name_of(EventType type) {
  switch (type) {
    case EventType::created: return "NodeCreated";
    case EventType::deleted: return "NodeDeleted";
    case EventType::data_changed: return "NodeDataChanged";
    case EventType::children_changed: return "NodeChildrenChanged";
  }
  return "None";
}

std::string hex(std::int64_t id) { return fmt::format("{:#x}", static_cast<std::uint64_t>(id)); }

}  // namespace faultline::zookeeper
