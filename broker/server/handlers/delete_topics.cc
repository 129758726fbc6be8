// DeleteTopics: the controller decides. It is asked in a newer version, which has a list of names and ids in the place of names
// alone.
#include "broker/server/handlers/forward.h"
#include "broker/server/handlers/handler.h"

namespace faultline {

protocol::DeleteTopicsResponse handle(HandlerContext context, const protocol::DeleteTopicsRequest& request) {
  protocol::DeleteTopicsRequest current = request;
  for (std::string& name : current.topic_names) current.topics.push_back({std::move(name), {}});
  current.topic_names.clear();
  if (!context.broker.config().delete_topic_enable) {
    return refused(current, Refusal(ErrorCode::topic_deletion_disabled, "delete.topic.enable is false"));
  }
  return forward(context, current);
}

}  // namespace faultline
