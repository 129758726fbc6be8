#include "zookeeper/tree/reads.h"

namespace faultline::zookeeper {
namespace {

// A few bytes of a multiRead can ask for a large answer many times. The operations beyond this size fail.
constexpr std::size_t multi_read_bytes_max = 16 << 20;
constexpr std::size_t listing_bytes_max = 256 << 20;

/// Each name is in the reply, and on the wire.
std::size_t memory_of_names(std::size_t count, std::size_t bytes) { return count * sizeof(std::string) + 2 * bytes; }

std::size_t ephemerals_bytes(const DataTree& tree, SessionId session) {
  std::size_t bytes = 0;
  for (const std::string_view path : tree.ephemerals_of(session)) bytes += memory_of_names(1, path.size());
  return bytes;
}

std::size_t listing_bytes(const DataTree& tree, const Operation& operation) {
  if (operation.code != OpCode::get_children && operation.code != OpCode::get_children2) return 0;
  const Znode* const node = tree.find(operation.path);
  if (node == nullptr) return 0;
  return memory_of_names(static_cast<std::size_t>(node->child_count), tree.bytes_of_children(operation.path));
}

Reply read_znode(const DataTree& tree, const Operation& operation, const Identities& identities) {
  const Znode* const node = tree.find(operation.path);
  if (node == nullptr) return {.code = operation.code, .error = ErrorCode::no_node};
  const std::int32_t needed = operation.code == OpCode::get_acl ? permission::read | permission::admin : permission::read;
  if (!permits(*node->acl, identities, needed)) return {.code = operation.code, .error = ErrorCode::no_auth};
  if (listing_bytes(tree, operation) > listing_bytes_max) return {.code = operation.code, .error = ErrorCode::quota_exceeded};
  Reply reply{.code = operation.code, .stat = node->stat()};
  switch (operation.code) {
    case OpCode::get_data: reply.data = node->data; break;
    case OpCode::get_acl:
      reply.acl = permits(*node->acl, identities, permission::admin) ? *node->acl : without_hashes(*node->acl);
      break;
    case OpCode::get_children:
    case OpCode::get_children2: reply.names = tree.children_of(operation.path); break;
    case OpCode::get_all_children_number: reply.count = static_cast<std::int32_t>(tree.count_descendants(operation.path)); break;
    default: break;
  }
  return reply;
}

Reply read_many(const DataTree& tree, const std::vector<Operation>& operations, const Identities& identities) {
  Reply reply{.code = OpCode::multi_read};
  std::size_t bytes = 0;
  std::size_t acl_entries = 0;
  for (const Operation& operation : operations) {
    if (operation.code != OpCode::get_data && operation.code != OpCode::get_children)
      return {.code = OpCode::multi_read, .error = ErrorCode::marshalling_error};
    if (const Znode* const node = tree.find(operation.path)) acl_entries += node->acl->size();
    const bool is_in_bounds = bytes < multi_read_bytes_max && acl_entries <= checked_acl_entries_max;
    Reply part = is_in_bounds ? read_znode(tree, operation, identities) : Reply{.error = ErrorCode::quota_exceeded};
    if (part.error == ErrorCode::quota_exceeded) bytes = multi_read_bytes_max;
    if (part.error != ErrorCode::ok) part.code = OpCode::error;
    bytes += part.data ? part.data->size() : 0;
    for (const std::string& name : part.names) bytes += sizeof(std::string) + name.size();
    reply.multi.push_back(std::move(part));
  }
  return reply;
}

}  // namespace

Reply read(const DataTree& tree, const Request& request, SessionId session, const Identities& identities) {
  if (request.code() == OpCode::multi_read) return read_many(tree, request.multi, identities);
  if (request.code() != OpCode::get_ephemerals) return read_znode(tree, request.operation, identities);
  if (ephemerals_bytes(tree, session) > listing_bytes_max) return {.code = request.code(), .error = ErrorCode::quota_exceeded};
  Reply reply{.code = OpCode::get_ephemerals};
  for (const std::string_view path : tree.ephemerals_of(session)) {
    if (path.starts_with(request.operation.path)) reply.names.emplace_back(path);
  }
  return reply;
}

std::size_t reply_bytes(const DataTree& tree, const Request& request, SessionId session) {
  if (request.code() == OpCode::get_data) {
    const Znode* const node = tree.find(request.operation.path);
    return node != nullptr && node->data ? node->data->size() : 0;
  }
  if (request.code() != OpCode::multi_read) {
    const bool is_of_session = request.code() == OpCode::get_ephemerals;
    const std::size_t bytes = is_of_session ? ephemerals_bytes(tree, session) : listing_bytes(tree, request.operation);
    return bytes <= listing_bytes_max ? bytes : 0;
  }
  std::size_t bytes = 0;
  for (const Operation& operation : request.multi) {
    if (bytes < multi_read_bytes_max) bytes += sizeof(Reply) + listing_bytes(tree, operation);
  }
  return std::min(bytes, multi_read_bytes_max);
}

}  // namespace faultline::zookeeper
