// DescribeTopicPartitions: lists topics by name with their partitions, one page at a time
// (KIP-966). Unlike Metadata, it never creates a topic.
#include <algorithm>
#include <set>

#include "broker/metadata/topic_name.h"
#include "broker/server/handlers/authorized_operations.h"
#include "broker/server/handlers/cluster_view.h"
#include "broker/server/handlers/handler.h"

namespace faultline {
namespace {

using PageRequest = protocol::DescribeTopicPartitionsRequest;
using PageResponse = protocol::DescribeTopicPartitionsResponse;

/// The maximum number of partitions in a page (Kafka's max.request.partition.size.limit).
constexpr std::int32_t partitions_in_a_page_max = 2000;

/// A cursor must have a non-negative partition index. If the request lists topics, the cursor's
/// topic must be among them.
bool cursor_is_valid(const PageRequest& request) {
  if (!request.cursor) return true;
  const auto is_cursor = [&](const PageRequest::Topic& topic) {
    return topic.name == request.cursor->topic_name;
  };
  return request.cursor->partition_index >= 0 &&
         (request.topics.empty() || std::ranges::any_of(request.topics, is_cursor));
}

/// Returns the first partition of topic `name` that was not in an earlier page.
std::size_t first_in_page(const PageRequest& request, const std::string& name) {
  if (!request.cursor || request.cursor->topic_name != name) return 0;
  return static_cast<std::size_t>(request.cursor->partition_index);
}

/// Returns the requested topics, or all topics if the request names none. Topics before the cursor
/// are omitted.
std::set<std::string> names_from_cursor(const metadata::ClusterImage& image,
                                        const PageRequest& request) {
  std::set<std::string> names;
  for (const PageRequest::Topic& topic : request.topics) {
    names.insert(topic.name);
    maybe_yield();
  }
  if (names.empty()) {
    for (const auto& [id, topic] : image.topics()) names.insert(topic.name);
  }
  if (request.cursor) names.erase(names.begin(), names.lower_bound(request.cursor->topic_name));
  return names;
}

PageResponse::Topic::Partition described_in_page(Broker& broker,
                                                 const metadata::PartitionRecord& record,
                                                 const OfflineLogs& offline,
                                                 std::string_view listener) {
  const protocol::MetadataResponse::Topic::Partition partition =
      describe_partition(broker, record, offline, listener);
  PageResponse::Topic::Partition response;
  response.error_code = partition.error_code;
  response.partition_index = partition.partition_index;
  response.leader_id = partition.leader_id;
  response.leader_epoch = partition.leader_epoch;
  response.replica_nodes = partition.replica_nodes;
  response.isr_nodes = partition.isr_nodes;
  // Send empty lists instead of null. Both have the same meaning, but Kafka's own admin client
  // fails on null.
  response.eligible_leader_replicas = record.elr;
  response.last_known_elr = record.last_known_elr;
  response.offline_replicas = partition.offline_replicas;
  return response;
}

PageResponse describe_page(Broker& broker, const PageRequest& request, std::string_view listener) {
  PageResponse response;
  const metadata::ClusterImage& image = broker.image();
  const OfflineLogs offline = offline_logs(broker);
  auto capacity = static_cast<std::size_t>(
      std::clamp(request.response_partition_limit, 1, partitions_in_a_page_max));

  for (const std::string& name : names_from_cursor(image, request)) {
    maybe_yield();
    if (capacity == 0) {
      response.next_cursor = protocol::DescribeTopicPartitionsCursor{name, 0};
      break;
    }

    PageResponse::Topic& result = response.topics.emplace_back();
    result.name = name;
    result.topic_authorized_operations = all_topic_operations;
    const metadata::TopicImage* topic = image.topic(name);
    if (topic == nullptr) {
      const Outcome<> legal = metadata::check_topic_name(name);
      result.error_code = legal ? ErrorCode::unknown_topic_or_partition : legal.error().code;
      continue;
    }

    result.topic_id = topic->id;
    result.is_internal = metadata::is_internal_topic(name);
    const std::size_t first = first_in_page(request, name);
    for (std::size_t i = first; i < topic->partitions.size() && capacity > 0; ++i, --capacity)
      result.partitions.push_back(
          described_in_page(broker, topic->partitions[i], offline, listener));
    if (first + result.partitions.size() < topic->partitions.size()) {
      response.next_cursor = protocol::DescribeTopicPartitionsCursor{
          name, static_cast<std::int32_t>(first + result.partitions.size())};
      break;
    }
  }
  return response;
}

}  // namespace

protocol::DescribeTopicPartitionsResponse handle(HandlerContext context,
                                                 const PageRequest& request) {
  if (cursor_is_valid(request))
    return describe_page(context.broker, request, context.caller.listener);
  PageResponse response;
  for (const PageRequest::Topic& topic : request.topics) {
    PageResponse::Topic& result = response.topics.emplace_back();
    result.name = topic.name;
    result.error_code = ErrorCode::invalid_request;
  }
  return response;
}

}  // namespace faultline
