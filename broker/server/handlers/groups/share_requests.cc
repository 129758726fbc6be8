// Handles the requests about the stored state of share groups: tools describe, reset and delete
// start offsets, and the leaders of partitions read and write delivery state.
#include <algorithm>
#include <utility>

#include "broker/coordinator/group_coordinator.h"
#include "broker/metadata/features.h"
#include "broker/node/partition_ends.h"
#include "broker/security/access/refused.h"
#include "broker/server/handlers/groups/handlers.h"

namespace faultline {
namespace {

using coordinator::Step;
using group::GroupMachine;
using protocol::DescribeShareGroupOffsetsResponse;

template <class Request, class Response = client::ResponseTo<Request>>
Response change_start_offsets(GroupCall& call, const Request& request) {
  Outcome<Response> response;
  Outcome<> decided = check_share_groups(call);
  if (decided) {
    decided = call.groups().decide(
        request.group_id, coordinator::EmptyGroupId::invalid,
        [&](GroupMachine& machine, Step& step) { response = machine.change(step, request); });
  }
  if (!decided) return refused(request, decided.error());
  return response ? std::move(*response) : refused(request, response.error());
}

/// Completes each lag with the partition's high watermark. Suspends.
void add_partition_ends(const GroupCall& call, DescribeShareGroupOffsetsResponse& response) {
  using Described = DescribeShareGroupOffsetsResponse::Group::Topic::Partition;
  PartitionEnds ends;
  std::vector<std::pair<Described*, const std::optional<std::int64_t>*>> open;
  for (auto& described : response.groups) {
    for (auto& topic : described.topics) {
      for (Described& partition : topic.partitions) {
        maybe_yield();
        if (partition.start_offset != group::no_start_offset)
          open.emplace_back(&partition, &ends[{topic.topic_name, partition.partition_index}]);
      }
    }
  }

  find_ends(call.context.broker, call.context.env, ends);
  for (const auto& [partition, end] : open) {
    partition->lag = *end ? std::max<std::int64_t>(partition->lag + **end, 0) : -1;
    if (!*end) partition->error_code = ErrorCode::leader_not_available;
  }
}

/// No ACL lets a client act as the leader of a partition.
template <class Request, class Response = client::ResponseTo<Request>>
Response refuse_share_state(GroupCall& call, const Request& request) {
  call.context.caller.dismissed = !call.context.broker.config().is_alone();
  return group::share_state_errors<Response>(request, ErrorCode::cluster_authorization_failed);
}

}  // namespace

Outcome<> check_share_groups(const GroupCall& call) {
  if (metadata::level_of(call.context.broker.image(), metadata::share_version) > 0) return {};
  return ApiError(ErrorCode::unsupported_version,
                  "the feature share.version is off in this cluster");
}

DescribeShareGroupOffsetsResponse handle(
    GroupCall& call, const protocol::DescribeShareGroupOffsetsRequest& request) {
  const auto& wanted = request.groups;
  std::vector<DescribeShareGroupOffsetsResponse::Group> described(wanted.size());
  const auto response_bytes = [&](const GroupMachine& machine, std::size_t i) {
    return machine.share_states(wanted[i].group_id).bytes();
  };
  const auto decide = [&](GroupMachine& machine, Step& step, std::size_t i) {
    described[i] = machine.describe_starts(step, wanted[i]);
  };
  coordinator::ManyGroups groups{{}, response_bytes, decide};
  groups.must_be_fresh = call.context.broker.config().own.confirms_offsets;
  for (const auto& one : wanted) groups.ids.push_back(one.group_id);

  DescribeShareGroupOffsetsResponse response;
  for (auto [i, error] : call.groups().decide_each(groups, call.memory)) {
    if (error == ErrorCode::none) error = group::code_of(check_share_groups(call));
    if (error != ErrorCode::none) described[i] = {wanted[i].group_id, {}, error};
    response.groups.push_back(std::move(described[i]));
  }
  if (call.header.api_version >= 1) add_partition_ends(call, response);
  return response;
}

protocol::AlterShareGroupOffsetsResponse handle(
    GroupCall& call, const protocol::AlterShareGroupOffsetsRequest& request) {
  return change_start_offsets(call, request);
}

protocol::DeleteShareGroupOffsetsResponse handle(
    GroupCall& call, const protocol::DeleteShareGroupOffsetsRequest& request) {
  return change_start_offsets(call, request);
}

protocol::ReadShareGroupStateResponse handle(GroupCall& call,
                                             const protocol::ReadShareGroupStateRequest& request) {
  return call.context.caller.is_node ? call.groups().read_share_state(request)
                                     : refuse_share_state(call, request);
}

protocol::WriteShareGroupStateResponse handle(
    GroupCall& call, const protocol::WriteShareGroupStateRequest& request) {
  return call.context.caller.is_node ? call.groups().write_share_state(request)
                                     : refuse_share_state(call, request);
}

}  // namespace faultline
