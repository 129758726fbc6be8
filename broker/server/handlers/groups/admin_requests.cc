// Handles the admin requests that list, describe and delete groups.
#include <utility>

#include "broker/coordinator/group_coordinator.h"
#include "broker/server/handlers/authorized_operations.h"
#include "broker/server/handlers/groups/handlers.h"

namespace faultline {
namespace {

using coordinator::ManyGroups;
using coordinator::Shard;
using coordinator::Step;
using group::GroupMachine;

/// Describes the groups in `ids` by calling `describe(machine, step, id)`, which returns a
/// `Description`.
template <class Description, class Describe>
std::vector<Description> describe_groups(GroupCall& call, const std::vector<std::string>& ids,
                                         bool with_operations, Describe describe) {
  std::vector<Description> described(ids.size());
  const ManyGroups groups{
      .ids = ids,
      .response_bytes = [&](const GroupMachine& machine,
                            std::size_t i) { return machine.description_bytes(ids[i]); },
      .decide = [&](GroupMachine& machine, Step& step,
                    std::size_t i) { described[i] = describe(machine, step, ids[i]); }};

  std::vector<Description> responses;
  for (const auto& [i, error] : call.groups().decide_each(groups, call.memory)) {
    Description& response = responses.emplace_back(error == ErrorCode::none
                                                       ? std::move(described[i])
                                                       : group::error_response<Description>(error));
    response.group_id = ids[i];
    if (with_operations && response.error_code == ErrorCode::none)
      response.authorized_operations = all_group_operations;
  }
  return responses;
}

Outcome<protocol::ListGroupsResponse> list_groups(GroupCall& call,
                                                  const protocol::ListGroupsRequest& request) {
  const std::vector<std::shared_ptr<Shard>> shards = TRY(call.groups().shards().all());
  std::size_t bytes = 0;
  std::size_t count = 0;
  for (const std::shared_ptr<Shard>& shard : shards) {
    bytes += shard->machine<GroupMachine>().list_bytes();
    count += shard->machine<GroupMachine>().group_count();
    maybe_yield();
  }
  if (!call.memory.grow(2 * bytes)) return ApiError(ErrorCode::coordinator_not_available);

  protocol::ListGroupsResponse response;
  response.groups.reserve(count);
  for (const std::shared_ptr<Shard>& shard : shards) {
    const Outcome<> listed = shard->decide<GroupMachine>(
        [&](GroupMachine& machine, Step&) { machine.list(request, response.groups); });
    if (!listed) return ApiError(ErrorCode::coordinator_not_available);
    maybe_yield();
  }
  return response;
}

}  // namespace

protocol::DescribeGroupsResponse handle(GroupCall& call,
                                        const protocol::DescribeGroupsRequest& request) {
  const auto describe = [&](GroupMachine& machine, Step&, const std::string& id) {
    return machine.describe_classic(id, call.header.api_version);
  };
  return {.groups = describe_groups<protocol::DescribeGroupsResponse::Group>(
              call, request.groups, request.include_authorized_operations, describe)};
}

protocol::ConsumerGroupDescribeResponse handle(
    GroupCall& call, const protocol::ConsumerGroupDescribeRequest& request) {
  using Description = protocol::ConsumerGroupDescribeResponse::Group;
  const auto describe = [&](GroupMachine& machine, Step& step, const std::string& id) {
    const Outcome<> served = check_consumer_groups(call);
    return served ? machine.describe_consumer(step, id)
                  : group::error_response<Description>(served.error().code);
  };
  return {.groups = describe_groups<Description>(call, request.group_ids,
                                                 request.include_authorized_operations, describe)};
}

protocol::ShareGroupDescribeResponse handle(GroupCall& call,
                                            const protocol::ShareGroupDescribeRequest& request) {
  using Description = protocol::ShareGroupDescribeResponse::Group;
  const auto describe = [&](GroupMachine& machine, Step& step, const std::string& id) {
    const Outcome<> served = check_share_groups(call);
    return served ? machine.describe_share(step, id) : Description{served.error().code};
  };
  return {.groups = describe_groups<Description>(call, request.group_ids,
                                                 request.include_authorized_operations, describe)};
}

protocol::ListGroupsResponse handle(GroupCall& call, const protocol::ListGroupsRequest& request) {
  auto response = list_groups(call, request);
  return response ? std::move(*response)
                  : group::error_response<protocol::ListGroupsResponse>(response.error().code);
}

protocol::DeleteGroupsResponse handle(GroupCall& call,
                                      const protocol::DeleteGroupsRequest& request) {
  const std::vector<std::string>& ids = request.groups_names;
  std::vector<ErrorCode> results(ids.size());
  const ManyGroups groups{
      .ids = ids,
      .response_bytes = [](const GroupMachine&, std::size_t) { return std::size_t{0}; },
      .decide = [&](GroupMachine& machine, Step& step,
                    std::size_t i) { results[i] = machine.delete_group(step, ids[i]); }};
  protocol::DeleteGroupsResponse response;
  for (const auto& [i, error] : call.groups().decide_each(groups, call.memory))
    response.results.push_back({ids[i], error == ErrorCode::none ? results[i] : error});
  return response;
}

}  // namespace faultline
