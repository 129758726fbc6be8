// Translates DeleteTopics between wire messages and controller calls. Topics are given by name or
// by id.
#include "broker/protocol/messages/delete_topics.h"

#include <set>

#include "broker/controller/service/decisions.h"
#include "broker/controller/service/repeats.h"

namespace faultline::control {

namespace {

using protocol::DeleteTopicsRequest;
using protocol::DeleteTopicsResponse;

/// Merges the topics from both forms of the request into one list.
std::vector<DeleteTopicsRequest::Topic> topics_of(const DeleteTopicsRequest& request) {
  std::vector<DeleteTopicsRequest::Topic> topics = request.topics;
  for (const std::string& name : request.topic_names) topics.push_back({name, {}});
  return topics;
}

/// Returns the request's topics. A topic that is given both by name and by id gets its id in both
/// entries, so that it counts as a duplicate.
std::vector<DeleteTopicsRequest::Topic> normalized_topics(const metadata::ClusterImage& image,
                                                          const DeleteTopicsRequest& request) {
  std::vector<DeleteTopicsRequest::Topic> topics = topics_of(request);
  std::set<Uuid> by_id;
  for (const DeleteTopicsRequest::Topic& topic : topics) {
    if (!topic.name) by_id.insert(topic.topic_id);
  }
  for (DeleteTopicsRequest::Topic& topic : topics) {
    const metadata::TopicImage* named =
        topic.name && topic.topic_id.is_zero() ? image.topic(*topic.name) : nullptr;
    if (named != nullptr && by_id.contains(named->id)) topic = {std::nullopt, named->id};
  }
  return topics;
}

/// Deletes the topic that `response` identifies by name or by id, and fills in the other field.
Outcome<> remove(Controller& controller, DeleteTopicsResponse::Topic& response) {
  if (response.name.has_value() != response.topic_id.is_zero()) {
    return ApiError(ErrorCode::invalid_request, "expected either the name or the id of a topic");
  }

  const metadata::ClusterImage& image = controller.image();
  const metadata::TopicImage* topic =
      response.name ? image.topic(*response.name) : image.topic(response.topic_id);
  if (topic == nullptr)
    return ApiError(response.name ? ErrorCode::unknown_topic_or_partition
                                  : ErrorCode::unknown_topic_id);

  response.name = topic->name;
  response.topic_id = topic->id;
  return controller.delete_topic(response.topic_id);
}

DeleteTopicsResponse decide(Controller& controller, const DeleteTopicsRequest& request) {
  DeleteTopicsResponse response;
  for_each_distinct(
      normalized_topics(controller.image(), request),
      [](const auto& topic) { return std::pair(topic.name, topic.topic_id); },
      [&](const DeleteTopicsRequest::Topic& topic, const Outcome<>& once) {
        auto& result = response.responses.emplace_back();
        result.name = topic.name;
        result.topic_id = topic.topic_id;
        const metadata::TopicImage* known = controller.image().topic(topic.topic_id);
        if (!once && !topic.name && known != nullptr) result.name = known->name;
        set_outcome(result, once ? remove(controller, result) : once);
      });
  return response;
}

DeleteTopicsResponse refuse(const DeleteTopicsRequest& request, const ApiError& why) {
  DeleteTopicsResponse response;
  for (const DeleteTopicsRequest::Topic& topic : topics_of(request)) {
    auto& result = response.responses.emplace_back();
    result.name = topic.name;
    result.topic_id = topic.topic_id;
    set_outcome(result, Outcome<>(why));
  }
  return response;
}

}  // namespace

DeleteTopicsResponse ControllerService::handle(const DeleteTopicsRequest& request) {
  return decided(
      deadline_in(request.timeout_ms),
      [&](Controller& controller) { return decide(controller, request); },
      [&](const ApiError& why) { return refuse(request, why); });
}

}  // namespace faultline::control
