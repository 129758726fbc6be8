#include <fmt/format.h>

#include "broker/coordinator/group/joining.h"
#include "broker/coordinator/group/memory.h"

namespace faultline::group {
namespace {

std::size_t promise_bytes(const std::string& member_id) { return 64 + bytes_of(member_id); }

}  // namespace

std::string Join::member_id(GroupContext& context) const {
  if (!request.member_id.empty()) return request.member_id;
  const std::string_view prefix =
      request.group_instance_id ? *request.group_instance_id : client.id;
  constexpr std::size_t prefix_bytes_max = 1024;
  const std::uint64_t high = context.step.random.next();
  const std::uint64_t low = context.step.random.next();
  return fmt::format("{}-{:08x}-{:04x}-{:04x}-{:04x}-{:012x}",
                     prefix.size() <= prefix_bytes_max ? prefix : "member", high >> 32,
                     high >> 16 & 0xffff, high & 0xffff, low >> 48, low & 0xffff'ffff'ffff);
}

Outcome<Join> check_join(const protocol::JoinGroupRequest& request, const Client& client,
                         RequestId request_id, const BrokerConfig& config) {
  constexpr std::size_t protocols_max = 64;
  const std::int32_t session_ms = request.session_timeout_ms;
  if (session_ms < config.group_min_session_timeout_ms ||
      session_ms > config.group_max_session_timeout_ms) {
    return ApiError(ErrorCode::invalid_session_timeout);
  }
  const bool has_bad_type =
      request.protocol_type.empty() || request.protocol_type.size() > name_bytes_max;
  if (has_bad_type || request.protocols.empty() || request.protocols.size() > protocols_max) {
    return ApiError(ErrorCode::inconsistent_group_protocol);
  }
  if (request.group_instance_id && request.group_instance_id->size() > name_bytes_max)
    return ApiError(ErrorCode::invalid_request);

  Join join{request,
            client,
            request_id,
            {},
            request.rebalance_timeout_ms > 0 ? request.rebalance_timeout_ms : session_ms};
  for (const auto& [name, metadata] : request.protocols) {
    if (name.size() > name_bytes_max) return ApiError(ErrorCode::inconsistent_group_protocol);
    if (find_protocol(join.protocols, name) == nullptr) join.protocols.push_back({name, metadata});
  }
  return join;
}

std::size_t bytes_of(const std::vector<Protocol>& protocols) {
  std::size_t bytes = 0;
  for (const Protocol& offer : protocols) bytes += 3 * bytes_of(offer.name) + offer.metadata.size();
  return bytes;
}

const Protocol* find_protocol(const std::vector<Protocol>& protocols, const std::string& name) {
  for (const Protocol& offer : protocols) {
    if (offer.name == name) return &offer;
  }
  return nullptr;
}

void ProtocolSupport::add(const std::vector<Protocol>& protocols) {
  ++members_;
  for (const Protocol& offer : protocols) ++supporters_[offer.name];
}

void ProtocolSupport::remove(const std::vector<Protocol>& protocols) {
  --members_;
  for (const Protocol& offer : protocols) {
    if (--supporters_[offer.name] == 0) supporters_.erase(offer.name);
  }
}

const Protocol* ProtocolSupport::first_common(const std::vector<Protocol>& protocols,
                                              const std::vector<Protocol>* replaced) const {
  for (const Protocol& offer : protocols) {
    const auto found = supporters_.find(offer.name);
    std::size_t supporters = found == supporters_.end() ? 0 : found->second;
    // Ignore the replaced member by counting it as a supporter of every protocol.
    if (replaced != nullptr && find_protocol(*replaced, offer.name) == nullptr) ++supporters;
    if (supporters == members_) return &offer;
  }
  return nullptr;
}

bool PromisedIds::needed_by(const Join& join) {
  return join.request.member_id.empty() && !join.request.group_instance_id &&
         join.client.version >= 4;
}

Outcome<> PromisedIds::promise(GroupContext& context, const Join& join) {
  const std::string member_id = join.member_id(context);
  TRY(context.grow(0, promise_bytes(member_id)));
  bytes_ += promise_bytes(member_id);
  deadlines_[member_id] = context.timer(join.request.session_timeout_ms);
  context.deferred.give(context.step, join.request_id,
                        join_error_response(ErrorCode::member_id_required, member_id));
  return {};
}

bool PromisedIds::remove(const std::string& member_id) {
  const auto found = deadlines_.find(member_id);
  if (found == deadlines_.end()) return false;
  bytes_ -= promise_bytes(member_id);
  deadlines_.erase(found);
  return true;
}

void PromisedIds::tick(GroupContext& context) {
  for (auto at = deadlines_.begin(); at != deadlines_.end();) {
    const auto& [member_id, deadline] = *at++;
    if (context.due(deadline)) remove(member_id);
  }
}

}  // namespace faultline::group
