#include "broker/server/handlers/fetch_targets.h"

#include "broker/server/handlers/authorization.h"
#include "broker/server/handlers/cluster_view.h"

namespace faultline {
namespace {

using protocol::FetchRequest;
using protocol::FetchResponse;
using FetchedPartition = FetchResponse::Topic::Partition;

constexpr protocol::Version replica_state_since = 15;

// This limit is well below the 30 s that clients wait for a response. By default, clients ask to
// wait for half a second, and fetch again after an empty response.
constexpr Duration poll_time_max = 10s;

// An unknown topic id has no name to check against the ACLs, and its error reveals nothing.
bool is_forbidden(HandlerContext context, const FetchRequest::Topic& topic,
                  protocol::Version version) {
  if (version < fetch_has_topic_ids_since) return !may_read(context, topic.topic);
  const metadata::TopicImage* found = context.broker.image().topic(topic.topic_id);
  return found != nullptr && !may_read(context, found->name);
}

}  // namespace

Fetcher fetcher_of(const FetchRequest& request, protocol::Version version) {
  if (version < replica_state_since) return {request.replica_id, replication::unknown_broker_epoch};
  return {request.replica_state.replica_id, request.replica_state.replica_epoch};
}

Time poll_deadline(HandlerContext context, const FetchRequest& request) {
  const Duration wanted = std::chrono::milliseconds(std::max(request.max_wait_ms, 0));
  return after(context.env.clock.now(), std::min(wanted, poll_time_max));
}

std::vector<FetchTarget> find_targets(HandlerContext context, const FetchRequest& request,
                                      protocol::Version version, FetchResponse& response) {
  const Replicas& replicas = context.broker.replicas();
  std::vector<FetchTarget> targets;
  // The vector is sized first, because the targets keep pointers into it.
  response.responses.resize(request.topics.size());
  for (std::size_t t = 0; t < request.topics.size(); ++t) {
    const FetchRequest::Topic& topic = request.topics[t];
    if (!context.caller.is_node) maybe_yield();
    FetchResponse::Topic& responses = response.responses[t];
    responses.topic = topic.topic;
    responses.topic_id = topic.topic_id;
    responses.partitions.resize(topic.partitions.size());

    const bool forbidden = is_checked(context) && is_forbidden(context, topic, version);
    for (std::size_t i = 0; i < topic.partitions.size(); ++i) {
      if (context.caller.is_node) maybe_yield_briefly();
      const FetchRequest::Topic::Partition& wanted = topic.partitions[i];
      FetchedPartition& result = responses.partitions[i];
      result.partition_index = wanted.partition;
      if (forbidden) {
        refuse_fetch(result, ErrorCode::topic_authorization_failed);
        continue;
      }

      Outcome<std::shared_ptr<Partition>> found =
          version >= fetch_has_topic_ids_since
              ? replicas.partition(topic.topic_id, wanted.partition)
              : replicas.partition(topic.topic, wanted.partition);
      if (found) {
        const std::int32_t epoch = (*found)->leader_epoch();
        targets.push_back({*std::move(found), &wanted, &result, epoch});
      } else {
        refuse_fetch(result, found.error().code);
      }
    }
  }
  return targets;
}

void refuse_fetch(FetchedPartition& response, ErrorCode code) {
  response.error_code = code;
  response.high_watermark = -1;
  response.last_stable_offset = -1;
  response.log_start_offset = -1;
  response.records = {};
}

void hint_leaders(HandlerContext context, FetchResponse& response) {
  const metadata::ClusterImage& image = context.broker.image();
  for (FetchResponse::Topic& topic : response.responses) {
    for (FetchedPartition& result : topic.partitions) {
      if (!is_elsewhere(result.error_code)) continue;
      const metadata::PartitionRecord* partition =
          topic.topic.empty() ? image.partition(topic.topic_id, result.partition_index)
                              : find_partition(image, topic.topic, result.partition_index);
      hint_leader(image, partition, result, response, context.caller.listener);
    }
  }
}

bool was_read(const FetchedPartition& response) {
  return response.error_code == ErrorCode::none &&
         response.diverging_epoch == decltype(response.diverging_epoch){};
}

bool has_errors(const FetchResponse& response) {
  return std::ranges::any_of(response.responses, [](const FetchResponse::Topic& topic) {
    return std::ranges::any_of(topic.partitions, [](const FetchedPartition& result) {
      return result.error_code != ErrorCode::none;
    });
  });
}

std::size_t record_bytes(const FetchResponse& response) {
  std::size_t total = 0;
  for (const FetchResponse::Topic& topic : response.responses) {
    for (const FetchedPartition& partition : topic.partitions) total += partition.records.size();
  }
  return total;
}

std::size_t left_after(const FetchTarget& target, std::size_t budget, bool nothing_yet,
                       Reader reader) {
  const protocol::FetchResponse::Topic::Partition& response = *target.response;
  if (!response.records.empty()) return budget - std::min(budget, response.records.size());
  const bool has_more = was_read(response) &&
                        target.partition->readable_bytes(target.wanted->fetch_offset, reader) > 0;
  return has_more && !nothing_yet ? 0 : budget;
}

}  // namespace faultline
