// DeleteTopics: the controller decides. The request is forwarded in a newer version, which lists
// names and ids instead of only names.
#include "broker/server/handlers/forward.h"
#include "broker/server/handlers/handler.h"
#include "broker/server/handlers/quotas/handlers.h"

namespace faultline {

protocol::DeleteTopicsResponse handle(HandlerContext context,
                                      const protocol::DeleteTopicsRequest& request) {
  protocol::DeleteTopicsRequest current = request;
  for (std::string& name : current.topic_names) current.topics.push_back({std::move(name), {}});
  current.topic_names.clear();

  if (!context.broker.config().delete_topic_enable) {
    return refused(current,
                   ApiError(ErrorCode::topic_deletion_disabled, "delete.topic.enable is false"));
  }

  constexpr std::size_t topics_max = 5000;
  if (current.topics.size() > topics_max) {
    maybe_yield();
    return refused(
        current, ApiError(ErrorCode::policy_violation,
                          "one request deletes at most " + std::to_string(topics_max) + " topics"));
  }
  return forward_within_quota(context, current);
}

}  // namespace faultline
