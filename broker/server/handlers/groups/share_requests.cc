// Handles the requests about the stored state of share groups: tools describe, reset and delete
// start offsets, and the leaders of partitions read and write delivery state.
#include <algorithm>
#include <deque>
#include <iterator>
#include <utility>

#include "broker/coordinator/group_coordinator.h"
#include "broker/metadata/features.h"
#include "broker/node/share_lags.h"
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

/// Returns the position of each partition of `described` that has a start offset, in their order.
std::vector<ShareLag> positions_in(const group::ShareStates& states,
                                   const DescribeShareGroupOffsetsResponse::Group& described) {
  std::vector<ShareLag> positions;
  for (const auto& topic : described.topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.start_offset == group::no_start_offset) continue;
      const std::int32_t index = partition.partition_index;
      positions.push_back(
          {{topic.topic_name, index}, group::position_of(*states.find({topic.topic_id, index}))});
    }
  }
  return positions;
}

/// `lags` has the positions_in() of all groups of `response`. Suspends.
void add_share_lags(const GroupCall& call, std::deque<ShareLag> lags,
                    DescribeShareGroupOffsetsResponse& response) {
  find_share_lags(call.context.broker, call.context.env, lags);
  for (auto& described : response.groups) {
    for (auto& topic : described.topics) {
      for (auto& partition : topic.partitions) {
        maybe_yield();
        if (partition.start_offset == group::no_start_offset) continue;
        partition.start_offset = lags.front().position.start_offset;
        partition.lag = lags.front().lag.value_or(-1);
        if (!lags.front().lag) partition.error_code = ErrorCode::leader_not_available;
        lags.pop_front();
      }
    }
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
  std::vector<std::vector<ShareLag>> positions(wanted.size());
  const auto response_bytes = [&](const GroupMachine& machine, std::size_t i) {
    return machine.share_states(wanted[i].group_id).bytes();
  };
  const auto decide = [&](GroupMachine& machine, Step& step, std::size_t i) {
    described[i] = machine.describe_starts(step, wanted[i]);
    positions[i] = positions_in(machine.share_states(wanted[i].group_id), described[i]);
  };
  coordinator::ManyGroups groups{{}, response_bytes, decide};
  groups.must_be_fresh = call.context.broker.config().own.confirms_offsets;
  for (const auto& one : wanted) groups.ids.push_back(one.group_id);

  DescribeShareGroupOffsetsResponse response;
  std::deque<ShareLag> lags;
  for (auto [i, error] : call.groups().decide_each(groups, call.memory)) {
    if (error == ErrorCode::none) error = group::code_of(check_share_groups(call));
    if (error != ErrorCode::none) described[i] = {wanted[i].group_id, {}, error};
    if (error == ErrorCode::none) std::ranges::move(positions[i], std::back_inserter(lags));
    response.groups.push_back(std::move(described[i]));
  }
  if (call.header.api_version >= 1) add_share_lags(call, std::move(lags), response);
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
