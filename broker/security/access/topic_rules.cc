// The access rules for the APIs that name topics.
#include <algorithm>

#include "broker/security/access/rules.h"

namespace faultline::rule {
namespace {

using namespace protocol;
using access::Access;

/// Removes and returns the denied topics. Each topic must have a `name` field.
template <class Topic>
auto take_denied_topics(const Access& access, std::vector<Topic>& topics, Operation operation) {
  return take_denied(access, topics, [&](const Topic& topic) {
    return access.require(operation, ResourceType::topic, topic.name);
  });
}

/// Checks a request whose response has an error for each topic. `results` points to the response's
/// list of topic results.
template <class Request, class Response, class Results>
Response screen_topics(const Screening<Request>& screening, Operation operation,
                       Results Response::* results) {
  auto denied = take_denied_topics(screening.access, screening.request.topics, operation);
  Response response = screening.serve_rest(screening.request.topics, denied);
  for (auto& [topic, why] : denied) {
    auto& result = (response.*results).emplace_back();
    result.name = std::move(topic.name);
    result.error_code = why.code;
    result.error_message = why.message;
  }
  return response;
}

/// Checks a request whose response has an error for each partition. The result for a refused
/// partition starts as a copy of `blank`.
template <class Request, class Response = client::ResponseTo<Request>>
Response screen_partitions(const Screening<Request>& screening, Operation operation,
                           typename Response::Topic::Partition blank) {
  const auto denied = take_denied_topics(screening.access, screening.request.topics, operation);
  Response response = screening.serve_rest(screening.request.topics, denied);
  for (const auto& [topic, why] : denied) {
    response.topics.push_back({topic.name, {}});
    blank.error_code = why.code;
    for (const auto& partition : topic.partitions) {
      blank.partition_index = partition.partition_index;
      response.topics.back().partitions.push_back(blank);
    }
  }
  return response;
}

/// Reduces the bit set of authorized cluster operations to those that the sender may perform.
/// INT32_MIN means that the set was not requested.
void restrict_on_cluster(const Access& access, std::int32_t& operations) {
  if (operations != INT32_MIN && !access.allows_on_cluster(Operation::describe)) operations = 0;
  access.restrict(operations, ResourceType::cluster, acl::cluster_name);
}

/// If the request gives a topic by id, a refusal reveals the topic's name only to a sender that may
/// describe the topic.
Outcome<> check_deletion(const Access& access, DeleteTopicsRequest::Topic& topic) {
  if (topic.name) {
    TRY(access.require(Operation::describe, ResourceType::topic, *topic.name));
    const bool is_missing = access.image().topic(*topic.name) == nullptr;
    if (is_missing && !access.allows(Operation::remove, ResourceType::topic, *topic.name))
      return ApiError(ErrorCode::unknown_topic_or_partition);
    return access.require(Operation::remove, ResourceType::topic, *topic.name);
  }

  Outcome<> allowed = access.require_on_topic(Operation::remove, "", topic.topic_id);
  const metadata::TopicImage* known = access.image().topic(topic.topic_id);
  if (!allowed && known != nullptr &&
      access.allows(Operation::describe, ResourceType::topic, known->name))
    topic.name = known->name;
  return allowed;
}

}  // namespace

ListOffsetsResponse describe_topics(const Screening<ListOffsetsRequest>& screening) {
  return screen_partitions(screening, Operation::describe, {});
}

DeleteRecordsResponse delete_records(const Screening<DeleteRecordsRequest>& screening) {
  return screen_partitions(screening, Operation::remove, {.low_watermark = -1});
}

OffsetForLeaderEpochResponse describe_topics(
    const Screening<OffsetForLeaderEpochRequest>& screening) {
  const Access& access = screening.access;
  if (access.allows_on_cluster(Operation::cluster_action)) return screening.serve();
  const auto denied = take_denied(access, screening.request.topics, [&](const auto& topic) {
    return access.require(Operation::describe, ResourceType::topic, topic.topic);
  });

  OffsetForLeaderEpochResponse response = screening.serve();
  for (const auto& [topic, why] : denied) {
    response.topics.push_back({topic.topic, {}});
    for (const auto& partition : topic.partitions)
      response.topics.back().partitions.push_back({why.code, partition.partition});
  }
  return response;
}

DescribeProducersResponse read_topics(const Screening<DescribeProducersRequest>& screening) {
  const auto denied =
      take_denied_topics(screening.access, screening.request.topics, Operation::read);
  DescribeProducersResponse response = screening.serve();
  for (const auto& [topic, why] : denied) {
    response.topics.push_back({topic.name, {}});
    for (const std::int32_t index : topic.partition_indexes)
      response.topics.back().partitions.push_back({index, why.code, why.message, {}});
  }
  return response;
}

// The handler gets only the names that the sender may see, so that neither a page nor its cursor
// reveals a hidden name.
DescribeTopicPartitionsResponse describe_topics(
    const Screening<DescribeTopicPartitionsRequest>& screening) {
  using Topic = DescribeTopicPartitionsRequest::Topic;
  const Access& access = screening.access;
  auto& [topics, limit, cursor] = screening.request;
  const auto is_cursor = [&](const Topic& topic) {
    return topic.name == screening.request.cursor->topic_name;
  };
  const bool wants_all = topics.empty();
  const bool is_valid = !cursor || (cursor->partition_index >= 0 &&
                                    (wants_all || std::ranges::any_of(topics, is_cursor)));
  // For an invalid request, the handler only echoes the requested names with an error.
  if (!is_valid) return screening.serve();

  if (wants_all) {
    for (const auto& [name, id] : access.image().topic_ids()) topics.push_back({name});
    hide(access, topics, ResourceType::topic, &Topic::name);
  }
  if (cursor)
    std::erase_if(topics, [&](const Topic& topic) {
      return topic.name < screening.request.cursor->topic_name;
    });
  const auto denied = take_denied_topics(access, topics, Operation::describe);
  if (cursor && std::ranges::none_of(topics, is_cursor)) cursor.reset();

  DescribeTopicPartitionsResponse response =
      topics.empty() ? DescribeTopicPartitionsResponse() : screening.serve();
  for (auto& topic : response.topics) {
    access.pause();
    access.restrict(topic.topic_authorized_operations, ResourceType::topic,
                    topic.name.value_or(""));
  }
  for (const auto& [topic, why] : denied)
    response.topics.push_back({why.code, topic.name, {}, false, {}});
  return response;
}

MetadataResponse describe_topics(const Screening<MetadataRequest>& screening) {
  const Access& access = screening.access;
  auto& wanted = screening.request.topics;
  std::vector<access::Denied<MetadataRequest::Topic>> denied;
  if (wanted) {
    denied = take_denied(access, *wanted, [&](const MetadataRequest::Topic& topic) {
      return access.require_on_topic(Operation::describe, topic.name.value_or(""), topic.topic_id);
    });
  }

  MetadataResponse response = screening.serve();
  // In version 0, the handler treats the empty list as a request for all topics.
  if (!denied.empty() && wanted->empty()) response.topics.clear();
  std::erase_if(response.topics, [&](MetadataResponse::Topic& topic) {
    access.pause();
    if (topic.error_code == ErrorCode::unknown_topic_id || !topic.name) return false;
    access.restrict(topic.topic_authorized_operations, ResourceType::topic, *topic.name);
    return !access.allows(Operation::describe, ResourceType::topic, *topic.name);
  });

  for (const auto& [topic, why] : denied)
    response.topics.push_back({why.code,
                               topic.topic_id.is_zero() ? topic.name : std::nullopt,
                               topic.topic_id,
                               false,
                               {}});
  restrict_on_cluster(access, response.cluster_authorized_operations);
  return response;
}

DescribeClusterResponse describe_cluster(const Screening<DescribeClusterRequest>& screening) {
  DescribeClusterResponse response = screening.serve();
  restrict_on_cluster(screening.access, response.cluster_authorized_operations);
  return response;
}

CreateTopicsResponse create_topics(const Screening<CreateTopicsRequest>& screening) {
  const Access& access = screening.access;
  CreateTopicsResponse response =
      access.allows_on_cluster(Operation::create)
          ? screening.serve()
          : screen_topics(screening, Operation::create, &CreateTopicsResponse::topics);
  for (CreateTopicsResponse::Topic& topic : response.topics) {
    access.pause();
    if (topic.error_code != ErrorCode::none ||
        access.allows(Operation::describe_configs, ResourceType::topic, topic.name))
      continue;
    topic.topic_config_error_code = ErrorCode::topic_authorization_failed;
    topic.num_partitions = topic.replication_factor = -1;
    topic.configs.emplace();
  }
  return response;
}

CreatePartitionsResponse alter_topics(const Screening<CreatePartitionsRequest>& screening) {
  return screen_topics(screening, Operation::alter, &CreatePartitionsResponse::results);
}

DeleteTopicsResponse delete_topics(const Screening<DeleteTopicsRequest>& screening) {
  const Access& access = screening.access;
  if (access.allows_on_cluster(Operation::remove)) return screening.serve();
  DeleteTopicsRequest& request = screening.request;
  for (std::string& name : std::exchange(request.topic_names, {}))
    request.topics.push_back({std::move(name), {}});
  const auto denied = take_denied(access, request.topics,
                                  [&](auto& topic) { return check_deletion(access, topic); });
  DeleteTopicsResponse response = screening.serve_rest(request.topics, denied);
  for (const auto& [topic, why] : denied)
    response.responses.push_back({topic.name, topic.topic_id, why.code, why.message});
  return response;
}

}  // namespace faultline::rule
