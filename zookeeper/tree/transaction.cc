#include "zookeeper/tree/transaction.h"

#include <fmt/format.h>

#include "base/check.h"
#include "zookeeper/catalog/bugs.h"
#include "zookeeper/catalog/counters.h"
#include "zookeeper/catalog/probes.h"
#include "zookeeper/protocol/path.h"

namespace faultline::zookeeper {
namespace {

constexpr std::int64_t ttl_ms_max = (std::int64_t{1} << 40) - 1;

/// Counters wrap around, as Java's do.
std::int32_t incremented(std::int32_t counter) {
  return static_cast<std::int32_t>(static_cast<std::uint32_t>(counter) + 1);
}

/// A version skips -1, which means "any version" in a request (ZOOKEEPER-4743).
std::int32_t next_version(std::int32_t version) {
  const std::int32_t next = incremented(version);
  return next == any_version ? 0 : next;
}

/// Copies a request's data, because a reference would make the znode keep the whole batch in
/// memory.
Data own_copy(const Data& data) {
  return data ? Data(Slice::copy_of(data->bytes())) : std::nullopt;
}

bool is_valid_mode(const Operation& create) {
  if (create.mode < CreateMode::persistent || create.mode > CreateMode::ttl_sequential)
    return false;
  return has_ttl(create.mode) ? create.ttl_ms > 0 && create.ttl_ms <= ttl_ms_max
                              : create.ttl_ms < 0;
}

bool has_parent_path(std::string_view path) {
  return path.find('/') != std::string_view::npos && path.find('\0') == std::string_view::npos;
}

}  // namespace

std::int32_t first_version() {
  return first_value(counters::version_before_any, first_value(counters::version_before_wrap, 0));
}

Reply Transaction::write(const Operation& operation) {
  Reply reply{.code = operation.code};
  switch (operation.code) {
    case OpCode::remove: reply.error = remove(operation); break;
    case OpCode::set_data: reply.error = set_data(operation, reply); break;
    case OpCode::set_acl: reply.error = set_acl(operation, reply); break;
    case OpCode::check: reply.error = check(operation, permission::read, &Znode::version); break;
    default:
      reply.error = is_create(operation.code) ? create(operation, reply) : ErrorCode::bad_arguments;
  }
  return reply;
}

Reply Transaction::multi(const std::vector<Operation>& operations) {
  is_multi_ = true;
  Reply reply{.code = OpCode::multi};
  reply.multi.reserve(operations.size());
  // An operation changes at most one znode and its parent.
  changes_.reserve(2 * operations.size());
  replaced_.reserve(2 * operations.size());

  for (const Operation& operation : operations) {
    Reply& part = reply.multi.emplace_back(write(operation));
    if (part.code == OpCode::create_container || part.code == OpCode::create_ttl)
      part.code = OpCode::create2;
    if (checked_acl_entries_ > checked_acl_entries_max) part.error = ErrorCode::quota_exceeded;
    if (part.error == ErrorCode::ok) continue;

    undo();
    // After a failure, earlier operations report ok, and later ones report RuntimeInconsistency.
    for (Reply& earlier : reply.multi) earlier = {.code = OpCode::error, .error = earlier.error};
    reply.multi.resize(operations.size(),
                       {.code = OpCode::error, .error = ErrorCode::runtime_inconsistency});
    return reply;
  }

  // Known bug: a snapshot that is being written gets the last operation of the multi, and not the
  // others.
  if (bug(bugs::zookeeper_3127) && operations.size() > 1)
    tree_.forget_old_value(operations.back().path);
  return reply;
}

ErrorCode Transaction::create(const Operation& operation, Reply& reply) {
  if (!is_valid_mode(operation) || !has_parent_path(operation.path))
    return ErrorCode::bad_arguments;
  std::optional<Acl> acl = resolve(operation.acl);
  if (!acl) return ErrorCode::invalid_acl;

  const std::string_view parent_path = parent_of(operation.path);
  const Znode* const found = tree_.find(parent_path);
  if (found == nullptr) return ErrorCode::no_node;
  if (!is_permitted(*found, permission::create)) return ErrorCode::no_auth;

  reply.path = operation.path;
  if (is_sequential(operation.mode)) reply.path += fmt::format("{:010}", found->children_created);
  if (!is_valid_path(reply.path)) return ErrorCode::bad_arguments;
  if (tree_.find(reply.path) != nullptr) return ErrorCode::node_exists;
  if (found->owner != 0) return ErrorCode::no_children_for_ephemerals;
  // Refuse quotas, because this server would never enforce them.
  if (parent_path == quota_path) return ErrorCode::unimplemented;

  Znode parent = *found;
  Znode node{.data = own_copy(operation.data),
             .acl = *acl == parent.acl->entries()
                        ? parent.acl
                        : std::make_shared<const StoredAcl>(*std::move(acl)),
             .czxid = zxid_,
             .mzxid = zxid_,
             .pzxid = zxid_,
             .ctime = time_ms_,
             .mtime = time_ms_,
             .owner = is_ephemeral(operation.mode) ? session_ : 0,
             .ttl_ms = has_ttl(operation.mode) ? operation.ttl_ms : 0,
             .version = first_version(),
             .is_container = operation.mode == CreateMode::container};

  parent.children_created = incremented(parent.children_created);
  if (bug(bugs::zetcd_b9d30b0) && !is_sequential(operation.mode))
    parent.children_created = found->children_created;
  ++parent.child_count;
  parent.pzxid = zxid_;

  reply.stat = node.stat();
  changes_.push_back({EventType::created, reply.path, node.acl});
  changes_.push_back({EventType::children_changed, std::string(parent_path), parent.acl});
  put(reply.path, std::move(node));
  put(parent_path, std::move(parent));
  return ErrorCode::ok;
}

ErrorCode Transaction::remove(const Operation& operation) {
  const std::string& path = operation.path;
  const bool is_system =
      path == root_path || path == system_path || path == config_path || path == quota_path;
  if (!has_parent_path(path) || is_system) return ErrorCode::bad_arguments;

  const Znode* const parent = tree_.find(parent_of(path));
  if (parent == nullptr) return ErrorCode::no_node;
  if (!is_permitted(*parent, permission::remove)) return ErrorCode::no_auth;
  const Znode* const node = tree_.find(path);
  if (node == nullptr) return ErrorCode::no_node;
  if (operation.version != any_version && operation.version != node->version)
    return ErrorCode::bad_version;
  if (node->child_count > 0) return ErrorCode::not_empty;
  erase(path);
  return ErrorCode::ok;
}

ErrorCode Transaction::set_data(const Operation& operation, Reply& reply) {
  if (const ErrorCode error = check(operation, permission::write, &Znode::version);
      error != ErrorCode::ok)
    return error;
  // This znode lists the voters, so only reconfig may change it.
  if (operation.path == config_path) return ErrorCode::bad_arguments;
  set(operation.path, operation.data);
  reply.stat = tree_.find(operation.path)->stat();
  return ErrorCode::ok;
}

ErrorCode Transaction::set_acl(const Operation& operation, Reply& reply) {
  if (!is_valid_path(operation.path)) return ErrorCode::bad_arguments;
  std::optional<Acl> acl = resolve(operation.acl);
  if (!acl) return ErrorCode::invalid_acl;
  if (const ErrorCode error = check(operation, permission::admin, &Znode::aversion);
      error != ErrorCode::ok)
    return error;

  Znode node = *tree_.find(operation.path);
  node.acl = std::make_shared<const StoredAcl>(*std::move(acl));
  node.aversion = next_version(node.aversion);
  reply.stat = node.stat();
  put(operation.path, std::move(node));
  return ErrorCode::ok;
}

ErrorCode Transaction::check(const Operation& operation, std::int32_t permissions,
                             std::int32_t Znode::* version) {
  if (!is_valid_path(operation.path)) return ErrorCode::bad_arguments;
  const Znode* const node = tree_.find(operation.path);
  if (node == nullptr) return ErrorCode::no_node;
  if (!is_permitted(*node, permissions)) return ErrorCode::no_auth;
  return operation.version == any_version || operation.version == node->*version
             ? ErrorCode::ok
             : ErrorCode::bad_version;
}

void Transaction::set(std::string_view path, const Data& data) {
  Znode node = *tree_.find(path);
  node.data = own_copy(data);
  node.version = next_version(node.version);
  node.mzxid = zxid_;
  node.mtime = time_ms_;
  changes_.push_back({EventType::data_changed, std::string(path), node.acl});
  if (bug(bugs::clickhouse_28190))
    changes_.push_back({EventType::children_changed, std::string(parent_of(path)), node.acl});
  put(path, std::move(node));
}

void Transaction::erase(std::string_view path) {
  const std::string erased(path);  // Copy the path, because it may point into the znode's key.
  Znode parent = *tree_.find(parent_of(erased));
  --parent.child_count;
  parent.pzxid = zxid_;
  changes_.push_back({EventType::deleted, erased, tree_.find(erased)->acl});
  changes_.push_back({EventType::children_changed, std::string(parent_of(erased)), parent.acl});
  put(erased, std::nullopt);
  put(parent_of(erased), std::move(parent));
}

void Transaction::erase_ephemerals() {
  changes_.reserve(2 * tree_.ephemerals_of(session_).size());
  while (!tree_.ephemerals_of(session_).empty()) {
    const std::string path(*tree_.ephemerals_of(session_).begin());
    const Zxid pzxid_before = tree_.find(parent_of(path))->pzxid;
    erase(path);
    // Known bug: a client that restores its child watch on the parent learns nothing of the
    // deletion.
    if (bug(bugs::zookeeper_3145)) {
      Znode parent = *tree_.find(parent_of(path));
      parent.pzxid = pzxid_before;
      put(parent_of(path), std::move(parent));
    }
  }
}

/// Calls resolve_acl() within the request's memory limit. Each "auth" entry expands to one entry
/// per identity, so a small multi could otherwise create millions of entries.
std::optional<Acl> Transaction::resolve(const Acl& asked) {
  acl_expansion_bytes_ += expansion_bytes(asked, identities_);
  return acl_expansion_bytes_ <= acl_expansion_bytes_max ? resolve_acl(asked, identities_)
                                                         : std::nullopt;
}

bool Transaction::is_permitted(const Znode& node, std::int32_t permissions) {
  checked_acl_entries_ += node.acl->entries().size();
  return access_.permits(*node.acl, permissions);
}

void Transaction::put(std::string_view path, std::optional<Znode> node) {
  std::optional<Znode> before = tree_.exchange(path, std::move(node));
  if (is_multi_) replaced_.emplace_back(path, std::move(before));
}

void Transaction::undo() {
  ENSURE(is_multi_);
  if (!replaced_.empty()) reachable(probes::multi_undone);
  for (; !replaced_.empty(); replaced_.pop_back()) {
    auto& [path, before] = replaced_.back();
    if (bug(bugs::zookeeper_1624) && before && tree_.find(path) != nullptr)
      before->children_created = tree_.find(path)->children_created;
    tree_.exchange(path, std::move(before));
  }
  changes_.clear();
}

}  // namespace faultline::zookeeper
