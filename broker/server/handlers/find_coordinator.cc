// FindCoordinator: the coordinator of a key is the leader of the key's partition in an internal
// topic. The first request triggers the creation of that topic. While the creation fails, for
// example with too few brokers, clients get COORDINATOR_NOT_AVAILABLE with the reason, and retry.
#include "base/text.h"
#include "broker/config/internal_topics.h"
#include "broker/coordinator/common/key_partition.h"
#include "broker/metadata/features.h"
#include "broker/metadata/topic_name.h"
#include "broker/server/handlers/cluster_view.h"
#include "broker/server/handlers/forward.h"

namespace faultline {
namespace {

using FoundCoordinator = protocol::FindCoordinatorResponse::Coordinator;

constexpr TracePoint internal_topic_refused{"coordinator.topic_refused", TraceLevel::warning};

constexpr std::int8_t share_key_type = 2;

/// Returns the group in the key GROUP:TOPIC_ID:PARTITION. Its coordinator has that delivery state.
std::optional<std::string_view> group_of_share_key(std::string_view key) {
  const std::size_t last = key.rfind(':');
  const std::size_t first = key.substr(0, last).rfind(':');
  if (first == std::string_view::npos || first == 0) return std::nullopt;
  const bool is_valid = parse_uuid(key.substr(first + 1, last - first - 1)) &&
                        integer_value<std::int32_t>(key.substr(last + 1));
  return is_valid ? std::optional(key.substr(0, first)) : std::nullopt;
}

/// Returns the internal topic for `key_type`, and creates the topic if necessary. Suspends.
Outcome<std::string_view> coordinator_topic(HandlerContext context, std::int8_t key_type) {
  constexpr std::int32_t timeout_ms = 3000;
  if (key_type != 0 && key_type != 1)
    return ApiError(ErrorCode::invalid_request,
                    "there are coordinators of groups and of transactions");

  const std::string_view name =
      key_type == 0 ? metadata::offsets_topic : metadata::transactions_topic;
  if (level_of(context.broker.image(), metadata::metadata_version) <
      metadata::metadata_version_of_coordinators) {
    return ApiError(ErrorCode::coordinator_not_available,
                    "coordinators begin when all registered brokers are upgraded");
  }
  if (context.broker.image().topic(name) != nullptr) return name;

  protocol::CreateTopicsRequest request;
  request.timeout_ms = timeout_ms;
  request.topics.push_back(internal_topic(context.broker.config(), name));
  for (const auto& response : forward(context, request, Rights::of_broker).topics) {
    if (response.error_code == ErrorCode::none ||
        response.error_code == ErrorCode::topic_already_exists)
      continue;
    const std::string why =
        response.error_message.value_or(std::string(to_string(response.error_code)));
    context.env.trace.emit(internal_topic_refused, {{"topic", name}, {"why", why}});
    return ApiError(ErrorCode::coordinator_not_available,
                    std::string(name) + " cannot be created yet: " + why);
  }
  return name;
}

FoundCoordinator coordinator_of(HandlerContext context, const Outcome<std::string_view>& topic_name,
                                const std::string& key, bool is_share_key) {
  const std::optional<std::string_view> owner =
      is_share_key ? group_of_share_key(key) : std::string_view(key);
  if (!owner)
    return {key, -1, "", -1, ErrorCode::invalid_request, "expected GROUP:TOPIC_ID:PARTITION"};
  if (!topic_name)
    return {key,         /*node_id=*/-1,          /*host=*/"",
            /*port=*/-1, topic_name.error().code, topic_name.error().message};

  const metadata::ClusterImage& image = context.broker.image();
  metadata::BrokerId leader = replication::no_broker;
  if (const metadata::TopicImage* topic = image.topic(*topic_name);
      topic != nullptr && !topic->partitions.empty()) {
    leader =
        image.partition(topic->id, coordinator::partition_of_key(*owner, topic->partitions.size()))
            ->leader;
  }

  if (!is_alive(image, leader, context.caller.listener)) {
    return {key,
            -1,
            "",
            -1,
            ErrorCode::coordinator_not_available,
            "the coordinator's partition has no leader"};
  }
  const metadata::Endpoint& endpoint =
      *client_endpoint(*image.broker(leader), context.caller.listener);
  return {key, leader, endpoint.host, endpoint.port, ErrorCode::none, std::nullopt};
}

}  // namespace

protocol::FindCoordinatorResponse handle(HandlerContext context,
                                         const protocol::FindCoordinatorRequest& request,
                                         protocol::Version version) {
  wait_for_likely_failover(context);
  const bool is_share_key = request.key_type == share_key_type && version >= 6;
  const Outcome<std::string_view> topic =
      coordinator_topic(context, is_share_key ? std::int8_t{0} : request.key_type);
  // Each version has either the single key or the list, and its encoder leaves the other out.
  const FoundCoordinator single = coordinator_of(context, topic, request.key, is_share_key);
  protocol::FindCoordinatorResponse response{
      0, single.error_code, single.error_message, single.node_id, single.host, single.port, {}};
  for (const std::string& key : request.coordinator_keys) {
    maybe_yield();
    response.coordinators.push_back(coordinator_of(context, topic, key, is_share_key));
  }
  return response;
}

}  // namespace faultline
