// DeleteTopics on the wire and as the controller has it: by name, or by id.
#include "broker/protocol/delete_topics.h"

#include <set>

#include "broker/controller/service/decisions.h"
#include "broker/controller/service/repeats.h"

namespace faultline::control {

namespace {

using protocol::DeleteTopicsRequest;
using protocol::DeleteTopicsResponse;

/// Both forms of the request as one.
std::vector<DeleteTopicsRequest::Topic> topics_of(const DeleteTopicsRequest& request) {
  std::vector<DeleteTopicsRequest::Topic> topics = request.topics;
  for (const std::string& name : request.topic_names) topics.push_back({name, {}});
  return topics;
}

/// The topics of the request, where one that it names both by name and by id has the id both times: a repetition.
std::vector<DeleteTopicsRequest::Topic> in_one_spelling(const metadata::ClusterImage& image, const DeleteTopicsRequest& request) {
  std::vector<DeleteTopicsRequest::Topic> topics = topics_of(request);
  std::set<Uuid> by_id;
  for (const DeleteTopicsRequest::Topic& topic : topics) {
    if (!topic.name) by_id.insert(topic.topic_id);
  }
  for (DeleteTopicsRequest::Topic& topic : topics) {
    const metadata::TopicImage* named = topic.name && topic.topic_id.is_zero() ? image.topic(*topic.name) : nullptr;
    if (named != nullptr && by_id.contains(named->id)) topic = {std::nullopt, named->id};
  }
  return topics;
}

Outcome<> remove(Controller& controller, DeleteTopicsResponse::Topic& answer) {
  if (answer.name.has_value() != answer.topic_id.is_zero()) {
    return Refusal(ErrorCode::invalid_request, "expected either the name or the id of a topic");
  }
  const metadata::ClusterImage& image = controller.image();
  const metadata::TopicImage* topic = answer.name ? image.topic(*answer.name) : image.topic(answer.topic_id);
  if (topic == nullptr) return Refusal(answer.name ? ErrorCode::unknown_topic_or_partition : ErrorCode::unknown_topic_id);
  answer.name = topic->name;
  answer.topic_id = topic->id;
  return controller.delete_topic(answer.topic_id);
}

DeleteTopicsResponse decide(Controller& controller, const DeleteTopicsRequest& request) {
  DeleteTopicsResponse response;
  answer_each(
      in_one_spelling(controller.image(), request), [](const auto& topic) { return std::pair(topic.name, topic.topic_id); },
      [&](const DeleteTopicsRequest::Topic& topic, const Outcome<>& once) {
        auto& answer = response.responses.emplace_back();
        answer.name = topic.name;
        answer.topic_id = topic.topic_id;
        const metadata::TopicImage* known = controller.image().topic(topic.topic_id);
        if (!once && !topic.name && known != nullptr) answer.name = known->name;
        set_outcome(answer, once ? remove(controller, answer) : once);
      });
  return response;
}

DeleteTopicsResponse refuse(const DeleteTopicsRequest& request, const Refusal& why) {
  DeleteTopicsResponse response;
  for (const DeleteTopicsRequest::Topic& topic : topics_of(request)) {
    auto& answer = response.responses.emplace_back();
    answer.name = topic.name;
    answer.topic_id = topic.topic_id;
    set_outcome(answer, Outcome<>(why));
  }
  return response;
}

}  // namespace

DeleteTopicsResponse ControllerService::handle(const DeleteTopicsRequest& request) {
  return decided(
      deadline_in(request.timeout_ms), [&](Controller& controller) { return decide(controller, request); },
      [&](const Refusal& why) { return refuse(request, why); });
}

}  // namespace faultline::control
