// Enforces controller_mutation_rate (KIP-599), which counts the partitions that a client creates or
// deletes. The topics of a request are admitted in order, up to the first topic that puts the
// budget into debt. The remaining topics get THROTTLING_QUOTA_EXCEEDED. Older request versions do
// not support that error, so all their topics are admitted and the client is delayed.
//
// The forwarding broker enforces the quota, so a client over its quota costs the controller
// nothing.
#include <algorithm>
#include <map>
#include <optional>
#include <string>

#include "broker/quota/limits.h"
#include "broker/server/handlers/forward.h"
#include "broker/server/handlers/quotas/broker_quotas.h"
#include "broker/server/handlers/quotas/handlers.h"

namespace faultline {
namespace {

struct Mutation {
  std::string topic;
  std::int64_t partitions = 0;
};

Mutation mutation_of(const Broker& broker, const protocol::CreateTopicsRequest::Topic& topic) {
  if (broker.image().topic(topic.name) != nullptr) return {};
  if (!topic.assignments.empty()) return {topic.name, std::ssize(topic.assignments)};
  return {topic.name,
          topic.num_partitions < 0 ? broker.config().num_partitions : topic.num_partitions};
}

Mutation mutation_of(const Broker& broker, const protocol::CreatePartitionsRequest::Topic& topic) {
  const metadata::TopicImage* const found = broker.image().topic(topic.name);
  if (found == nullptr) return {};
  return {topic.name, std::max<std::int64_t>(topic.count - std::ssize(found->partitions), 0)};
}

Mutation mutation_of(const Broker& broker, const protocol::DeleteTopicsRequest::Topic& topic) {
  const metadata::TopicImage* const found =
      topic.name ? broker.image().topic(*topic.name) : broker.image().topic(topic.topic_id);
  if (found == nullptr) return {};
  return {found->name, std::ssize(found->partitions)};
}

bool knows_throttling_error(const protocol::RequestHeader& header) {
  switch (header.api_key) {
    case protocol::ApiKey::create_topics: return header.api_version >= 6;
    case protocol::ApiKey::create_partitions: return header.api_version >= 3;
    case protocol::ApiKey::delete_topics: return header.api_version >= 5;
    // For a Metadata request, the topic stays unknown and the client asks again.
    default: return true;
  }
}

template <class Request, class Results>
client::ResponseTo<Request> forward_mutations(HandlerContext context, const Request& request,
                                              Results client::ResponseTo<Request>::* results) {
  Caller& caller = context.caller;
  ENSURE(caller.throttle.responding != nullptr);
  const protocol::RequestHeader& header = *caller.throttle.responding;
  const auto meter = [&] {
    return meter_for(caller, client_id_of(header), metadata::QuotaKind::controller_mutation_rate);
  };
  const auto before = meter();
  if (!before) return forward(context, request);

  Request admitted = request;
  Request rejected;
  admitted.topics.clear();
  std::map<std::optional<std::string>, std::int64_t> units_of_topic;
  quota::TokenBucket planned = before->bucket;
  for (const auto& topic : request.topics) {
    if (knows_throttling_error(header) && planned.delay(before->now, before->limit) > Duration()) {
      rejected.topics.push_back(topic);
      continue;
    }
    const Mutation mutation = mutation_of(context.broker, topic);
    const std::int64_t units = mutation.partitions * quota::units_per_partition;
    planned.charge(before->now, units, before->limit);
    units_of_topic[mutation.topic] = units;
    admitted.topics.push_back(topic);
  }

  client::ResponseTo<Request> response;
  if (!admitted.topics.empty()) response = forward(context, admitted);
  if (const auto spent = meter()) {
    for (const auto& result : response.*results) {
      const bool may_be_done =
          result.error_code == ErrorCode::none || result.error_code == ErrorCode::request_timed_out;
      if (may_be_done) spent->charge(units_of_topic[result.name]);
    }
    // Do not mute after a Metadata request, because the connection also carries requests that are
    // unrelated to this quota.
    if (header.api_key != protocol::ApiKey::metadata)
      caller.throttle.quotas->mute(caller, spent->delay());
  }

  const auto errors = refused(rejected, ApiError(ErrorCode::throttling_quota_exceeded,
                                                 "controller_mutation_rate is exceeded"));
  (response.*results)
      .insert((response.*results).end(), (errors.*results).begin(), (errors.*results).end());
  return response;
}

}  // namespace

protocol::CreatePartitionsResponse forward_within_quota(
    HandlerContext context, const protocol::CreatePartitionsRequest& request) {
  if (request.validate_only) return forward(context, request);
  return forward_mutations(context, request, &protocol::CreatePartitionsResponse::results);
}

protocol::CreateTopicsResponse forward_within_quota(HandlerContext context,
                                                    const protocol::CreateTopicsRequest& request) {
  if (request.validate_only) return forward(context, request);
  return forward_mutations(context, request, &protocol::CreateTopicsResponse::topics);
}

protocol::DeleteTopicsResponse forward_within_quota(HandlerContext context,
                                                    const protocol::DeleteTopicsRequest& request) {
  return forward_mutations(context, request, &protocol::DeleteTopicsResponse::responses);
}

}  // namespace faultline
