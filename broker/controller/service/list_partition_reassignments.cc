// Handles ListPartitionReassignments, which lists the partition reassignments in progress.
#include "broker/protocol/messages/list_partition_reassignments.h"

#include <map>
#include <set>
#include <string_view>

#include "broker/controller/reassignment.h"
#include "broker/controller/service/decisions.h"

namespace faultline::control {

namespace {

using protocol::ListPartitionReassignmentsRequest;
using protocol::ListPartitionReassignmentsResponse;

ListPartitionReassignmentsResponse list(const metadata::ClusterImage& image,
                                        const ListPartitionReassignmentsRequest& request) {
  std::map<std::string_view, std::set<std::int32_t>> asked;
  if (request.topics) {
    for (const auto& topic : *request.topics)
      asked[topic.name].insert(topic.partition_indexes.begin(), topic.partition_indexes.end());
  }

  ListPartitionReassignmentsResponse response;
  for (const auto& [id, topic] : image.topics()) {
    ListPartitionReassignmentsResponse::Topic moves;
    moves.name = topic.name;
    for (const metadata::PartitionRecord& partition : topic.partitions) {
      if (!controller::reassigning(partition) ||
          (request.topics && !asked[topic.name].contains(partition.partition)))
        continue;
      moves.partitions.push_back(
          {partition.partition, partition.replicas, partition.adding, partition.removing});
    }
    if (!moves.partitions.empty()) response.topics.push_back(std::move(moves));
  }
  return response;
}

}  // namespace

ListPartitionReassignmentsResponse ControllerService::handle(
    const ListPartitionReassignmentsRequest& request) {
  return decided(
      deadline_in(request.timeout_ms),
      [&](Controller& controller) { return list(controller.image(), request); },
      [](const ApiError& why) {
        ListPartitionReassignmentsResponse response;
        set_outcome(response, Outcome<>(why));
        return response;
      });
}

}  // namespace faultline::control
