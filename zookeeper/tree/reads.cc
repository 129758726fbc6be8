#include "zookeeper/tree/reads.h"

#include "zookeeper/protocol/path.h"

namespace faultline::zookeeper {
namespace {

// A small multiRead can request a large result many times. Once the response exceeds this size, the
// remaining operations fail.
constexpr std::size_t multi_read_bytes_max = 16 << 20;
constexpr std::size_t listing_bytes_max = 256 << 20;

/// Each name counts twice, because it is stored both in the Reply and in the encoded response.
std::size_t memory_of_names(std::size_t count, std::size_t bytes) {
  return count * sizeof(std::string) + 2 * bytes;
}

std::size_t ephemerals_bytes(const DataTree& tree, SessionId session) {
  std::size_t bytes = 0;
  for (const std::string_view path : tree.ephemerals_of(session))
    bytes += memory_of_names(1, path.size());
  return bytes;
}

bool lists_children(OpCode code) {
  return code == OpCode::get_children || code == OpCode::get_children2;
}

std::size_t listing_bytes(PathsView& view, const Operation& operation) {
  std::size_t bytes = 0;
  if (lists_children(operation.code))
    view.for_each_child(operation.path,
                        [&](std::string_view name) { bytes += memory_of_names(1, name.size()); });
  return bytes;
}

Reply read_znode(const Znode* node, OpCode code, AccessCheck& access) {
  if (node == nullptr) return {.code = code, .error = ErrorCode::no_node};
  const std::int32_t needed =
      code == OpCode::get_acl ? permission::read | permission::admin : permission::read;
  if (!access.permits(*node->acl, needed)) return {.code = code, .error = ErrorCode::no_auth};

  Reply reply{.code = code, .stat = node->stat()};
  if (code == OpCode::get_data) reply.data = node->data;
  if (code == OpCode::get_acl)
    reply.acl = access.permits(*node->acl, permission::admin)
                    ? node->acl->entries()
                    : without_hashes(node->acl->entries());
  return reply;
}

Reply read_many(const DataTree& tree, const std::vector<Operation>& operations,
                AccessCheck& access) {
  Reply reply{.code = OpCode::multi_read};
  reply.multi.reserve(operations.size());
  std::size_t acl_entries = 0;
  for (const Operation& operation : operations) {
    if (operation.code != OpCode::get_data && operation.code != OpCode::get_children)
      return {.code = OpCode::multi_read, .error = ErrorCode::marshalling_error};
    const Znode* const node = tree.find(operation.path);
    if (node != nullptr) acl_entries += node->acl->entries().size();
    const bool is_in_bounds = acl_entries <= checked_acl_entries_max;
    reply.multi.push_back(is_in_bounds ? read_znode(node, operation.code, access)
                                       : Reply{.error = ErrorCode::quota_exceeded});
  }
  return reply;
}

/// Adds the children's names to `reply`, or sets QuotaExceeded if they are too large. Returns their
/// size in memory.
std::size_t list_children(PathsView& view, const std::string& path, Reply& reply) {
  const auto count = static_cast<std::size_t>(reply.stat.num_children);
  std::size_t name_bytes = 0;
  if (count > 0 && memory_of_names(count, 0) <= listing_bytes_max) {
    reply.names.reserve(count);
    view.for_each_child(path, [&](std::string_view name) {
      name_bytes += name.size();
      if (memory_of_names(count, name_bytes) <= listing_bytes_max) reply.names.emplace_back(name);
    });
  }
  if (memory_of_names(count, name_bytes) > listing_bytes_max)
    reply.error = ErrorCode::quota_exceeded;
  return count * sizeof(std::string) + name_bytes;
}

void finish_many(PathsView& view, const std::vector<Operation>& operations,
                 std::vector<Reply>& parts) {
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    Reply& part = parts[i];
    if (bytes >= multi_read_bytes_max) part.error = ErrorCode::quota_exceeded;
    if (part.error == ErrorCode::ok && lists_children(part.code))
      bytes += list_children(view, operations[i].path, part);
    if (part.error != ErrorCode::ok) part.code = OpCode::error;
    bytes += part.data ? part.data->size() : 0;
    if (part.error == ErrorCode::quota_exceeded) bytes = multi_read_bytes_max;
  }
}

}  // namespace

Reply begin_read(const DataTree& tree, const Request& request, SessionId session,
                 AccessCheck& access) {
  if (request.code() == OpCode::multi_read) return read_many(tree, request.multi, access);
  if (request.code() != OpCode::get_ephemerals)
    return read_znode(tree.find(request.operation.path), request.code(), access);

  if (ephemerals_bytes(tree, session) > listing_bytes_max)
    return {.code = request.code(), .error = ErrorCode::quota_exceeded};
  Reply reply{.code = OpCode::get_ephemerals};
  for (const std::string_view path : tree.ephemerals_of(session)) {
    if (path.starts_with(request.operation.path)) reply.names.emplace_back(path);
  }
  return reply;
}

bool visits_descendants(OpCode code) {
  return lists_children(code) || code == OpCode::get_all_children_number ||
         code == OpCode::multi_read;
}

void finish_read(const DataTree& tree, const Request& request, Reply& reply,
                 const ReadPause& pause) {
  if (reply.error != ErrorCode::ok || !visits_descendants(request.code())) return;
  const std::string& path = request.operation.path;
  PathsView view(tree, pause);
  if (request.code() == OpCode::multi_read) {
    finish_many(view, request.multi, reply.multi);
  } else if (lists_children(request.code())) {
    list_children(view, path, reply);
  } else {
    reply.count = static_cast<std::int32_t>(path == root_path ? tree.size() - 1
                                                              : view.count_descendants(path));
  }
}

std::size_t reply_bytes(const DataTree& tree, const Request& request, SessionId session,
                        const ReadPause& pause) {
  if (request.code() == OpCode::get_data) {
    const Znode* const node = tree.find(request.operation.path);
    return node != nullptr && node->data ? node->data->size() : 0;
  }

  PathsView view(tree, pause);
  if (request.code() != OpCode::multi_read) {
    const bool lists_ephemerals = request.code() == OpCode::get_ephemerals;
    const std::size_t bytes =
        lists_ephemerals ? ephemerals_bytes(tree, session) : listing_bytes(view, request.operation);
    return bytes <= listing_bytes_max ? bytes : 0;
  }

  std::size_t bytes = 0;
  for (const Operation& operation : request.multi) {
    if (bytes < multi_read_bytes_max) bytes += sizeof(Reply) + listing_bytes(view, operation);
  }
  return std::min(bytes, multi_read_bytes_max);
}

}  // namespace faultline::zookeeper
