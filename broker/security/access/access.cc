#include "broker/security/access/access.h"

#include <string>

#include "base/names/printable.h"

namespace faultline::access {
namespace {

constexpr TracePoint denied_point{"auth.denied", TraceLevel::warning};

ErrorCode denial_of(ResourceType type) {
  switch (type) {
    case ResourceType::topic: return ErrorCode::topic_authorization_failed;
    case ResourceType::group: return ErrorCode::group_authorization_failed;
    case ResourceType::transactional_id: return ErrorCode::transactional_id_authorization_failed;
    default: return ErrorCode::cluster_authorization_failed;
  }
}

}  // namespace

bool Access::allows(Operation operation, ResourceType type, std::string_view name) const {
  return authorizer_->allows(image_.acls(), requester_, operation, type, name);
}

bool Access::allows_some(Operation operation, ResourceType type) const {
  return authorizer_->allows_some(image_.acls(), requester_, operation, type);
}

// The message does not name the resource, because the sender may know only its id.
Outcome<> Access::require(Operation operation, ResourceType type, std::string_view name) const {
  if (allows(operation, type, name)) return {};
  constexpr std::size_t logged_name_bytes_max = 256;
  const std::string kind(to_string(type));
  trace_.emit(denied_point,
              {{"principal", requester_.principal},
               {"host", requester_.host},
               {"operation", to_string(operation)},
               {"resource", kind + ":" + truncated_name(name, logged_name_bytes_max)}});
  return ApiError(denial_of(type), "the ACLs do not allow " + std::string(to_string(operation)) +
                                       " on this " + kind + " resource");
}

Outcome<> Access::require_on_topic(Operation operation, std::string_view name,
                                   const Uuid& id) const {
  if (id.is_zero()) return require(operation, ResourceType::topic, name);
  const metadata::TopicImage* topic = image_.topic(id);
  if (topic == nullptr) return ApiError(ErrorCode::unknown_topic_id);
  return require(operation, ResourceType::topic, topic->name);
}

void Access::restrict(std::int32_t& operations, ResourceType type, std::string_view name) const {
  if (operations == INT32_MIN) return;
  for (int code = static_cast<int>(Operation::read);
       code <= static_cast<int>(Operation::two_phase_commit); ++code) {
    const std::int32_t bit = 1 << code;
    if ((operations & bit) != 0 && !allows(static_cast<Operation>(code), type, name))
      operations &= ~bit;
  }
}

}  // namespace faultline::access
