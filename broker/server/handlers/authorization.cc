#include "broker/server/handlers/authorization.h"

#include <algorithm>

#include "broker/catalog/bugs.h"
#include "broker/protocol/record_batch.h"

namespace faultline {
namespace {

/// Returns whether the caller has the permission, and caches a positive result in `granted`.
bool is_granted(const HandlerContext& context, GrantedNames& granted, acl::Operation operation,
                acl::ResourceType type, std::string_view name) {
  std::int64_t acls_as_of = context.broker.image().acls_as_of();
  if (bug(bugs::access_remembered)) acls_as_of = 0;
  if (granted.contains(name, context.caller.principal, acls_as_of)) return true;
  const access::Access access = access_of(context);
  const bool allowed = access.is_unrestricted() || access.require(operation, type, name);
  if (allowed) granted.add(name);
  return allowed;
}

bool has_transactional_batch(const protocol::ProduceRequest::Topic& topic) {
  return std::ranges::any_of(topic.partition_data, [](const auto& partition) {
    const Result<protocol::BatchView> batch =
        protocol::BatchView::parse(partition.records.joined());
    return batch && batch->is_transactional();
  });
}

/// Checks the Write permission on the transactional id, if the request has transactional batches. A
/// request without an id passes here; its transactional batches are refused on append.
bool may_use_transactional_id(const HandlerContext& context,
                              const protocol::ProduceRequest& request) {
  return !request.transactional_id ||
         std::ranges::none_of(request.topic_data, has_transactional_batch) ||
         is_granted(context, context.caller.writable_transactional_ids, acl::Operation::write,
                    acl::ResourceType::transactional_id, *request.transactional_id);
}

ErrorCode write_error(const HandlerContext& context, const protocol::ProduceRequest::Topic& topic) {
  if (topic.name.empty() && !topic.topic_id.is_zero()) return ErrorCode::unknown_topic_id;
  return may_write(context, topic.name) ? ErrorCode::none : ErrorCode::topic_authorization_failed;
}

}  // namespace

bool may_read(const HandlerContext& context, std::string_view topic) {
  return !is_checked(context) || is_granted(context, context.caller.readable_topics,
                                            acl::Operation::read, acl::ResourceType::topic, topic);
}

bool may_write(const HandlerContext& context, std::string_view topic) {
  return !is_checked(context) || is_granted(context, context.caller.writable_topics,
                                            acl::Operation::write, acl::ResourceType::topic, topic);
}

std::vector<protocol::ProduceResponse::Topic> take_unwritable(const HandlerContext& context,
                                                              protocol::ProduceRequest& request) {
  std::vector<protocol::ProduceResponse::Topic> refused;
  if (!is_checked(context)) return refused;

  const bool may_transact = may_use_transactional_id(context, request);
  std::erase_if(request.topic_data, [&](const protocol::ProduceRequest::Topic& topic) {
    if (request.topic_data.size() > 1) maybe_yield();
    const ErrorCode code = may_transact ? write_error(context, topic)
                                        : ErrorCode::transactional_id_authorization_failed;
    if (code == ErrorCode::none) return false;

    refused.push_back({topic.name, {}, topic.topic_id});
    for (const auto& wanted : topic.partition_data) {
      auto& result = refused.back().partition_responses.emplace_back();
      result.index = wanted.index;
      result.error_code = code;
      result.base_offset = -1;
    }
    return true;
  });
  return refused;
}

}  // namespace faultline
