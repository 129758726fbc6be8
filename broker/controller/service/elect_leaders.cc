// Translates ElectLeaders between wire messages and controller calls. If the request is for all
// partitions, the response omits those that need no election.
#include "broker/protocol/messages/elect_leaders.h"

#include "broker/controller/service/decisions.h"

namespace faultline::control {

namespace {

using protocol::ElectLeadersRequest;
using protocol::ElectLeadersResponse;

std::vector<ElectLeadersRequest::Topic> all_partitions(const metadata::ClusterImage& image) {
  std::vector<ElectLeadersRequest::Topic> all;
  for (const auto& [id, topic] : image.topics()) {
    auto& named = all.emplace_back();
    named.topic = topic.name;
    for (const auto& partition : topic.partitions) named.partitions.push_back(partition.partition);
  }
  return all;
}

Outcome<controller::Election> election_of(protocol::ElectionType type) {
  if (type == protocol::ElectionType::preferred) return controller::Election::preferred;
  if (type == protocol::ElectionType::unclean) return controller::Election::unclean;
  return ApiError(ErrorCode::invalid_request, "unknown kind of election");
}

/// Version 0 has no top-level error field, so each partition carries the error too.
ElectLeadersResponse refuse(const ElectLeadersRequest& request, const ApiError& why) {
  ElectLeadersResponse response;
  response.error_code = why.code;
  if (!request.topic_partitions) return response;
  for (const auto& topic : *request.topic_partitions) {
    auto& responses = response.replica_election_results.emplace_back();
    responses.topic = topic.topic;
    for (const std::int32_t index : topic.partitions) {
      auto& result = responses.partition_result.emplace_back();
      result.partition_id = index;
      set_outcome(result, Outcome<>(why));
    }
  }
  return response;
}

Outcome<> elect(Controller& controller, const std::string& topic, std::int32_t partition,
                controller::Election election) {
  const metadata::TopicImage* known = controller.image().topic(topic);
  if (known == nullptr)
    return ApiError(ErrorCode::unknown_topic_or_partition, "there is no such topic");
  return controller.elect_leader({known->id, partition}, election);
}

ElectLeadersResponse decide(Controller& controller, const ElectLeadersRequest& request) {
  const Outcome<controller::Election> election = election_of(request.election_type);
  if (!election) return refuse(request, election.error());

  const bool all = !request.topic_partitions.has_value();
  ElectLeadersResponse response;
  for (const auto& topic : all ? all_partitions(controller.image()) : *request.topic_partitions) {
    ElectLeadersResponse::Topic responses;
    responses.topic = topic.topic;
    for (const std::int32_t index : topic.partitions) {
      maybe_yield_briefly();
      const Outcome<> elected = elect(controller, topic.topic, index, *election);
      if (all && !elected && elected.error().code == ErrorCode::election_not_needed) continue;
      auto& result = responses.partition_result.emplace_back();
      result.partition_id = index;
      set_outcome(result, elected);
    }
    if (!responses.partition_result.empty())
      response.replica_election_results.push_back(std::move(responses));
  }
  return response;
}

}  // namespace

ElectLeadersResponse ControllerService::handle(const ElectLeadersRequest& request) {
  return decided(
      deadline_in(request.timeout_ms),
      [&](Controller& controller) { return decide(controller, request); },
      [&](const ApiError& why) { return refuse(request, why); });
}

}  // namespace faultline::control
