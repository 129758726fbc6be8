// Metadata: lists the brokers, and the leader and replicas of each partition.
//
// Version 0 asks for all topics with an empty list, later versions with null. A requested topic is
// created if it is missing and this broker's configuration allows that. From version 4 on, the
// client must allow it too. A request for all topics creates nothing.
//
// As in Kafka, the response still reports a newly created topic as unknown, and the client asks
// again. Otherwise a client that has just deleted the topic would conclude that it still exists.
#include <algorithm>
#include <map>
#include <set>

#include "broker/catalog/bugs.h"
#include "broker/client/error.h"
#include "broker/metadata/topic_name.h"
#include "broker/server/handlers/admin/admin_log.h"
#include "broker/server/handlers/authorization.h"
#include "broker/server/handlers/authorized_operations.h"
#include "broker/server/handlers/cluster_view.h"
#include "broker/server/handlers/forward.h"
#include "broker/server/handlers/handler.h"
#include "broker/server/handlers/quotas/handlers.h"

namespace faultline {
namespace {

using metadata::BrokerId;
using metadata::ClusterImage;
using metadata::PartitionRecord;
using metadata::TopicImage;
using protocol::MetadataRequest;
using protocol::MetadataResponse;

// A response waits this long for auto-created topics. The request has no timeout of its own, and
// clients soon ask again for a missing topic.
constexpr std::chrono::milliseconds new_topics_timeout = 5s;
// One request creates at most this many topics. The rest are created when the client asks again.
constexpr std::size_t new_topics_max = 1000;

/// Returns the topics sorted by name, for human readers.
std::vector<Uuid> by_name(const ClusterImage& image) {
  std::vector<Uuid> topics;
  for (const auto& [name, id] : image.topic_ids()) topics.push_back(id);
  return topics;
}

MetadataResponse::Topic describe_topic(HandlerContext context, const TopicImage& topic,
                                       const OfflineLogs& offline) {
  MetadataResponse::Topic response;
  response.name = topic.name;
  response.topic_id = topic.id;
  response.is_internal = metadata::is_internal_topic(topic.name);
  for (const PartitionRecord& record : topic.partitions)
    response.partitions.push_back(
        describe_partition(context.broker, record, offline, context.caller.listener));
  return response;
}

bool has_leaders(const ClusterImage& image, std::string_view name, std::string_view listener) {
  const TopicImage* topic = image.topic(name);
  return topic != nullptr &&
         std::ranges::all_of(topic->partitions, [&](const PartitionRecord& record) {
           return is_alive(image, record.leader, listener);
         });
}

bool may_create_topic(const HandlerContext& context, const std::string& name) {
  const access::Access access = access_of(context);
  return access.is_unrestricted() || access.allows_on_cluster(acl::Operation::create) ||
         access.require(acl::Operation::create, acl::ResourceType::topic, name);
}

/// Creates the topics, and waits for a limited time until they have leaders. Returns the errors of
/// the topics that cannot be created. Temporary errors, such as a missing controller, are omitted,
/// because clients treat most topic errors as permanent and would drop their unsent records.
std::map<std::string, ErrorCode> create_missing(HandlerContext context,
                                                const std::set<std::string>& names) {
  std::map<std::string, ErrorCode> refused;
  protocol::CreateTopicsRequest request;
  request.timeout_ms = static_cast<std::int32_t>(new_topics_timeout.count());
  for (const std::string& name : names) {
    maybe_yield();
    if (request.topics.size() == new_topics_max) break;
    if (!may_create_topic(context, name)) {
      refused[name] = ErrorCode::topic_authorization_failed;
      continue;
    }
    if (const Outcome<> legal = metadata::check_topic_name(name); !legal) {
      refused[name] = legal.error().code;
      continue;
    }
    // The topic defaults do not suit a coordinator's topic.
    if (metadata::is_internal_topic(name)) {
      refused[name] = ErrorCode::invalid_topic_exception;
      continue;
    }

    auto& topic = request.topics.emplace_back();
    topic.name = name;
    topic.num_partitions = context.broker.config().num_partitions;
    topic.replication_factor =
        static_cast<std::int16_t>(context.broker.config().default_replication_factor);
  }
  if (request.topics.empty()) return refused;

  const Time deadline = after(context.env.clock.now(), new_topics_timeout);
  const protocol::CreateTopicsResponse created =
      with_changes_logged(context, request, [&] { return forward_within_quota(context, request); });
  for (const auto& response : created.topics) {
    const bool is_there = response.error_code == ErrorCode::none ||
                          response.error_code == ErrorCode::topic_already_exists;
    if (!is_there && !client::is_retriable(response.error_code))
      refused[response.name] = response.error_code;
    if (!is_there) continue;
    const auto is_usable = [&] {
      return has_leaders(context.broker.image(), response.name, context.caller.listener);
    };
    static_cast<void>(wait_for_metadata(context, is_usable, deadline));
  }
  return refused;
}

MetadataResponse::Topic describe_missing(const MetadataRequest::Topic& wanted, ErrorCode code) {
  MetadataResponse::Topic response;
  response.name = wanted.name;
  response.topic_id = wanted.topic_id;
  response.error_code = code;
  return response;
}

/// An id takes precedence over a name, because Kafka's admin client sends an empty name together
/// with the id.
bool goes_by_name(const MetadataRequest::Topic& topic) {
  return topic.name && topic.topic_id.is_zero();
}

void describe_wanted(HandlerContext context, const std::vector<MetadataRequest::Topic>& wanted,
                     bool may_create, MetadataResponse& response) {
  const ClusterImage& image = context.broker.image();
  std::set<std::string> missing;
  for (const MetadataRequest::Topic& topic : wanted) {
    maybe_yield();
    if (goes_by_name(topic) && image.topic(*topic.name) == nullptr) missing.insert(*topic.name);
  }
  std::map<std::string, ErrorCode> refused;
  if (may_create && !missing.empty()) refused = create_missing(context, missing);

  const OfflineLogs offline = offline_logs(context.broker);
  // A topic that is named twice is described once, because a description is far larger than a name.
  std::set<std::pair<std::string_view, Uuid>> responded;
  for (const MetadataRequest::Topic& topic : wanted) {
    maybe_yield();
    const auto key = goes_by_name(topic) ? std::pair(std::string_view(*topic.name), Uuid())
                                         : std::pair(std::string_view(), topic.topic_id);
    if (!responded.insert(key).second) continue;

    const TopicImage* found =
        goes_by_name(topic) ? image.topic(*topic.name) : image.topic(topic.topic_id);
    if (found != nullptr && !(goes_by_name(topic) && missing.contains(*topic.name))) {
      response.topics.push_back(describe_topic(context, *found, offline));
    } else if (!topic.name && topic.topic_id.is_zero() && bug(bugs::kafka_21786)) {
      response.topics.push_back(describe_missing(topic, ErrorCode::unknown_server_error));
    } else if (!goes_by_name(topic)) {
      response.topics.push_back(describe_missing(topic, ErrorCode::unknown_topic_id));
    } else if (const auto rejection = refused.find(*topic.name); rejection != refused.end()) {
      response.topics.push_back(describe_missing(topic, rejection->second));
    } else if (const Outcome<> legal = metadata::check_topic_name(*topic.name); !legal) {
      response.topics.push_back(describe_missing(topic, legal.error().code));
    } else {
      response.topics.push_back(describe_missing(topic, ErrorCode::unknown_topic_or_partition));
    }
  }
}

}  // namespace

MetadataResponse handle(HandlerContext context, const MetadataRequest& request,
                        protocol::Version version) {
  constexpr protocol::Version null_means_all_since = 1;
  constexpr protocol::Version client_decides_since = 4;

  wait_for_likely_failover(context);
  Broker& broker = context.broker;
  MetadataResponse response;
  const bool all = !request.topics || (version < null_means_all_since && request.topics->empty());
  if (all) {
    const OfflineLogs offline = offline_logs(broker);
    for (const Uuid& id : by_name(broker.image())) {
      maybe_yield();
      if (const TopicImage* topic = broker.image().topic(id))
        response.topics.push_back(describe_topic(context, *topic, offline));
    }
  } else {
    const bool may_create = broker.config().auto_create_topics_enable &&
                            (version < client_decides_since || request.allow_auto_topic_creation);
    describe_wanted(context, *request.topics, may_create, response);
  }

  // List the brokers after creating topics, so that the list includes every leader that the
  // response names.
  for (const auto& [id, record] : broker.image().brokers()) {
    if (!is_alive(broker.image(), id, context.caller.listener)) continue;
    const metadata::Endpoint& endpoint = *client_endpoint(record, context.caller.listener);
    response.brokers.push_back({id, endpoint.host, endpoint.port, record.rack});
  }

  if (request.include_cluster_authorized_operations)
    response.cluster_authorized_operations = all_cluster_operations;
  if (request.include_topic_authorized_operations) {
    for (MetadataResponse::Topic& topic : response.topics) {
      if (topic.error_code != ErrorCode::unknown_topic_id)
        topic.topic_authorized_operations = all_topic_operations;
    }
  }

  response.cluster_id = broker.cluster_id();
  response.controller_id = controller_for_clients(broker, context.caller.listener);
  return response;
}

}  // namespace faultline
