// Translates CreateTopics between wire messages and controller calls. The broker that talks to the
// client fills in the resulting configuration, because it knows the defaults.
#include "broker/protocol/messages/create_topics.h"

#include <cstddef>

#include "broker/config/value_text.h"
#include "broker/controller/service/decisions.h"
#include "broker/controller/service/repeats.h"

namespace faultline::control {

namespace {

using protocol::CreateTopicsRequest;
using protocol::CreateTopicsResponse;

/// Partitions may come in any order, but they must be numbered from 0 without gaps or duplicates.
Outcome<std::vector<std::vector<metadata::BrokerId>>> parse_assignment(
    const CreateTopicsRequest::Topic& wanted) {
  std::vector<std::vector<metadata::BrokerId>> assignment(wanted.assignments.size());
  for (const auto& partition : wanted.assignments) {
    const auto index = static_cast<std::size_t>(partition.partition_index);
    if (partition.partition_index < 0 || index >= assignment.size() || !assignment[index].empty()) {
      return ApiError(ErrorCode::invalid_replica_assignment,
                      "partitions are numbered from 0 on, without gaps");
    }
    if (partition.broker_ids.empty())
      return ApiError(ErrorCode::invalid_replica_assignment,
                      "a partition has one replica at least");
    assignment[index] = partition.broker_ids;
  }
  return assignment;
}

Outcome<controller::NewTopic> parse(const CreateTopicsRequest::Topic& wanted) {
  controller::NewTopic topic;
  topic.name = wanted.name;
  topic.partitions = wanted.num_partitions;
  topic.replication = wanted.replication_factor;
  topic.assignment = TRY(parse_assignment(wanted));
  TRY(check_keys_differ(wanted.configs));
  for (const auto& config : wanted.configs) {
    if (!config.value)
      return ApiError(ErrorCode::invalid_config, "null value for configuration key " + config.name);
    topic.config.push_back({config.name, plain_value(*config.value)});
  }
  return topic;
}

Outcome<> create(Controller& controller, const CreateTopicsRequest::Topic& wanted,
                 bool validate_only, CreateTopicsResponse::Topic& response) {
  const controller::NewTopic topic = TRY(parse(wanted));
  const controller::CreatedTopic created = TRY(controller.create_topic(topic, validate_only));
  response.topic_id = created.id;
  response.num_partitions = created.partitions;
  response.replication_factor = static_cast<std::int16_t>(created.replication);
  return {};
}

CreateTopicsResponse decide(Controller& controller, const CreateTopicsRequest& request) {
  CreateTopicsResponse response;
  for_each_distinct(
      request.topics, [](const auto& topic) { return topic.name; },
      [&](const CreateTopicsRequest::Topic& topic, const Outcome<>& once) {
        auto& result = response.topics.emplace_back();
        result.name = topic.name;
        set_outcome(result, once ? create(controller, topic, request.validate_only, result) : once);
      });
  return response;
}

CreateTopicsResponse refuse(const CreateTopicsRequest& request, const ApiError& why) {
  CreateTopicsResponse response;
  for (const auto& topic : request.topics) {
    auto& result = response.topics.emplace_back();
    result.name = topic.name;
    set_outcome(result, Outcome<>(why));
  }
  return response;
}

}  // namespace

CreateTopicsResponse ControllerService::handle(const CreateTopicsRequest& request) {
  return decided(
      deadline_in(request.timeout_ms),
      [&](Controller& controller) { return decide(controller, request); },
      [&](const ApiError& why) { return refuse(request, why); });
}

}  // namespace faultline::control
