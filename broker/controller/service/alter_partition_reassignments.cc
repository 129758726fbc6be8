// Translates AlterPartitionReassignments between wire messages and controller calls.
#include "broker/protocol/messages/alter_partition_reassignments.h"

#include "broker/controller/reassignment.h"
#include "broker/controller/service/decisions.h"

namespace faultline::control {

namespace {

using protocol::AlterPartitionReassignmentsRequest;
using protocol::AlterPartitionReassignmentsResponse;
using Topic = AlterPartitionReassignmentsRequest::Topic;

/// `may_resize` is whether the request allows the replication factor to change.
Outcome<> reassign(Controller& controller, const std::string& topic, const Topic::Partition& wanted,
                   bool may_resize) {
  const metadata::TopicImage* known = controller.image().topic(topic);
  if (known == nullptr)
    return ApiError(ErrorCode::unknown_topic_or_partition, "there is no such topic");

  const metadata::PartitionRecord* partition =
      controller.image().partition(known->id, wanted.partition_index);
  const bool must_keep_size = !may_resize && partition != nullptr && wanted.replicas;
  if (must_keep_size &&
      wanted.replicas->size() != controller::replicas_before_move(*partition).size()) {
    return ApiError(ErrorCode::invalid_replication_factor,
                    "the request does not allow another replication factor");
  }
  return controller.reassign({known->id, wanted.partition_index}, wanted.replicas);
}

AlterPartitionReassignmentsResponse decide(Controller& controller,
                                           const AlterPartitionReassignmentsRequest& request) {
  AlterPartitionReassignmentsResponse response;
  response.allow_replication_factor_change = request.allow_replication_factor_change;
  for (const Topic& topic : request.topics) {
    auto& responses = response.responses.emplace_back();
    responses.name = topic.name;
    for (const Topic::Partition& partition : topic.partitions) {
      auto& result = responses.partitions.emplace_back();
      result.partition_index = partition.partition_index;
      set_outcome(result, reassign(controller, topic.name, partition,
                                   request.allow_replication_factor_change));
    }
  }
  return response;
}

}  // namespace

AlterPartitionReassignmentsResponse ControllerService::handle(
    const AlterPartitionReassignmentsRequest& request) {
  return decided(
      deadline_in(request.timeout_ms),
      [&](Controller& controller) { return decide(controller, request); },
      [](const ApiError& why) {
        AlterPartitionReassignmentsResponse response;
        set_outcome(response, Outcome<>(why));
        return response;
      });
}

}  // namespace faultline::control
