#include "zookeeper/protocol/messages.h"

#include <fmt/format.h>

namespace faultline::zookeeper {
namespace {

struct MultiHeader {
  OpCode code = OpCode::error;
  bool is_end = true;
  ErrorCode error{-1};

  static bool fields(auto& io, auto& self) { return io(self.code, self.is_end, self.error); }
};

bool may_be_in_multi(OpCode code) {
  return is_create(code) || code == OpCode::remove || code == OpCode::set_data ||
         code == OpCode::check || code == OpCode::get_data || code == OpCode::get_children;
}

bool add_watch_mode(JuteWriter& io, bool recursive) { return io(std::int32_t{recursive ? 1 : 0}); }

bool add_watch_mode(JuteReader& io, bool& recursive) {
  std::int32_t mode = 0;
  if (!io(mode)) return false;
  recursive = mode == 1;
  return mode == 0 || recursive || io.fail("an unknown mode of addWatch");
}

bool operation_fields(auto& io, auto& self) {
  switch (self.code) {
    case OpCode::create:
    case OpCode::create2:
    case OpCode::create_container: return io(self.path, self.data, self.acl, self.mode);
    case OpCode::create_ttl: return io(self.path, self.data, self.acl, self.mode, self.ttl_ms);
    case OpCode::remove:
    case OpCode::check: return io(self.path, self.version);
    case OpCode::exists:
    case OpCode::get_data:
    case OpCode::get_children:
    case OpCode::get_children2: return io(self.path, self.watch);
    case OpCode::set_data: return io(self.path, self.data, self.version);
    case OpCode::set_acl: return io(self.path, self.acl, self.version);
    case OpCode::get_acl:
    case OpCode::sync:
    case OpCode::get_ephemerals:
    case OpCode::get_all_children_number: return io(self.path);
    case OpCode::check_watches:
    case OpCode::remove_watches: return io(self.path, self.watcher_type);
    case OpCode::add_watch: return io(self.path) && add_watch_mode(io, self.recursive);
    default: return true;
  }
}

bool multi_fields(JuteReader& io, std::vector<Operation>& operations) {
  // A long list reserves its maximum size at once, because each reallocation would copy the list to
  // fresh pages.
  constexpr std::size_t long_list = 1024;
  constexpr std::size_t operation_bytes_min = 14;
  for (MultiHeader header; io(header);) {
    if (header.is_end) return true;
    if (operations.size() == long_list)
      operations.reserve(long_list + 1 + io.remaining() / operation_bytes_min);
    if (!may_be_in_multi(header.code)) return io.fail("an operation that no multi can hold");
    if (!operation_fields(io, operations.emplace_back(Operation{.code = header.code})))
      return false;
  }
  return false;
}

bool multi_fields(JuteWriter& io, const std::vector<Operation>& operations) {
  for (const Operation& operation : operations) {
    io(MultiHeader{.code = operation.code, .is_end = false});
    operation_fields(io, operation);
  }
  return io(MultiHeader());
}

bool request_fields(auto& io, auto& self) {
  if (!io(self.xid, self.operation.code)) return false;
  auto& watches = self.watches;
  std::int32_t unused = 0;
  switch (self.code()) {
    case OpCode::multi:
    case OpCode::multi_read: return multi_fields(io, self.multi);
    case OpCode::auth: return io(unused, self.credentials);
    case OpCode::set_watches:
      return io(watches.last_zxid_seen, watches.data, watches.exist, watches.children);
    case OpCode::set_watches2:
      return io(watches.last_zxid_seen, watches.data, watches.exist, watches.children,
                watches.persistent, watches.recursive);
    case OpCode::reconfig:
      return io(self.reconfig.joining, self.reconfig.leaving, self.reconfig.members,
                self.reconfig.from_version);
    default: return operation_fields(io, self.operation);
  }
}

bool multi_fields(JuteReader& io, std::vector<Reply>& replies) {
  for (MultiHeader header; io(header);) {
    if (header.is_end) return true;
    if (header.code != OpCode::error && !may_be_in_multi(header.code))
      return io.fail("a reply that no multi can hold");
    if (!io(replies.emplace_back(Reply{.code = header.code}))) return false;
  }
  return false;
}

bool multi_fields(JuteWriter& io, const std::vector<Reply>& replies) {
  for (const Reply& reply : replies)
    io(MultiHeader{.code = reply.code, .is_end = false, .error = reply.error}, reply);
  return io(MultiHeader());
}

bool reply_fields(auto& io, auto& self) {
  if (self.code == OpCode::error || (self.code == OpCode::add_watch && self.error == ErrorCode::ok))
    return io(self.error);
  if (self.error != ErrorCode::ok) return true;

  switch (self.code) {
    case OpCode::create:
    case OpCode::sync: return io(self.path);
    case OpCode::create2:
    case OpCode::create_container:
    case OpCode::create_ttl: return io(self.path, self.stat);
    case OpCode::exists:
    case OpCode::set_data:
    case OpCode::set_acl: return io(self.stat);
    case OpCode::get_data:
    case OpCode::reconfig: return io(self.data, self.stat);
    case OpCode::get_acl: return io(self.acl, self.stat);
    case OpCode::get_children:
    case OpCode::get_ephemerals: return io(self.names);
    case OpCode::get_children2: return io(self.names, self.stat);
    case OpCode::get_all_children_number: return io(self.count);
    case OpCode::who_am_i: return io(self.ids);
    case OpCode::multi:
    case OpCode::multi_read: return multi_fields(io, self.multi);
    default: return true;
  }
}

std::string data_text(const Data& data) {
  constexpr std::size_t shown_bytes_max = 40;
  if (!data) return "null";
  return data->size() <= shown_bytes_max ? fmt::format("{:?}", as_text(*data))
                                         : fmt::format("{} bytes", data->size());
}

std::string operation_text(const Operation& operation) {
  std::string text(name_of(operation.code));
  if (!operation.path.empty()) text += " " + operation.path;
  if (operation.code == OpCode::set_data) text += " to " + data_text(operation.data);

  std::vector<std::string> notes;
  if (is_ephemeral(operation.mode)) notes.emplace_back("ephemeral");
  if (is_sequential(operation.mode)) notes.emplace_back("sequential");
  if (operation.version != any_version)
    notes.push_back(fmt::format("if version {}", operation.version));
  if (operation.watch) notes.emplace_back("watch");
  if (operation.recursive) notes.emplace_back("recursive");
  return notes.empty() ? text : fmt::format("{} ({})", text, fmt::join(notes, ", "));
}

}  // namespace

bool Request::fields(JuteReader& io, Request& self) { return request_fields(io, self); }
bool Request::fields(JuteWriter& io, const Request& self) { return request_fields(io, self); }
bool Reply::fields(JuteReader& io, Reply& self) { return reply_fields(io, self); }
bool Reply::fields(JuteWriter& io, const Reply& self) { return reply_fields(io, self); }

ErrorCode Reply::first_error() const {
  for (const Reply& part : multi) {
    if (part.error != ErrorCode::ok) return part.error;
  }
  return error;
}

std::string to_string(const Request& request) {
  std::vector<std::string> parts;
  for (const Operation& operation : request.multi) parts.push_back(operation_text(operation));
  const WatchSet& watches = request.watches;
  for (const auto* paths :
       {&watches.data, &watches.exist, &watches.children, &watches.persistent, &watches.recursive})
    parts.insert(parts.end(), paths->begin(), paths->end());
  for (const std::string* text :
       {&request.reconfig.joining, &request.reconfig.leaving, &request.reconfig.members}) {
    if (!text->empty()) parts.push_back(*text);
  }

  const std::string text = operation_text(request.operation);
  return parts.empty() ? text : fmt::format("{} [{}]", text, fmt::join(parts, ", "));
}

std::string to_string(const Reply& reply) {
  if (reply.first_error() != ErrorCode::ok) return to_string(reply.first_error());
  if (is_create(reply.code)) return reply.path;
  std::vector<std::string> parts = reply.names;
  for (const Reply& part : reply.multi) parts.push_back(to_string(part));
  switch (reply.code) {
    case OpCode::get_data:
      return fmt::format("{}, version {}", data_text(reply.data), reply.stat.version);
    case OpCode::exists:
    case OpCode::set_data: return fmt::format("version {}", reply.stat.version);
    case OpCode::get_children:
    case OpCode::get_children2:
    case OpCode::multi:
    case OpCode::multi_read: return fmt::format("[{}]", fmt::join(parts, ", "));
    default: return "ok";
  }
}

}  // namespace faultline::zookeeper
