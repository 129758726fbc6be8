// Handles the requests that members send to join a group, stay in it and leave it.
#include <utility>

#include "broker/config/share_state.h"
#include "broker/coordinator/group_coordinator.h"
#include "broker/metadata/features.h"
#include "broker/server/handlers/authorization.h"
#include "broker/server/handlers/groups/handlers.h"

namespace faultline {
namespace {

using coordinator::EmptyGroupId;
using coordinator::RequestId;
using coordinator::Shard;
using coordinator::Step;
using group::GroupMachine;

group::Client client_of(const GroupCall& call) {
  return {call.header.client_id ? std::string_view(*call.header.client_id) : "",
          call.context.caller.host, call.header.api_version};
}

std::size_t payload_bytes(const protocol::SyncGroupResponse& response) {
  return response.assignment.size();
}
std::size_t payload_bytes(const protocol::JoinGroupResponse& response) {
  std::size_t bytes = 0;
  for (const auto& member : response.members)
    bytes += group::bytes_of(member.member_id) + group::bytes_of(member.group_instance_id) +
             member.metadata.size();
  return bytes;
}

/// Charges memory for a response, or fails so that the client retries. It does not wait, because
/// the response already exists and would hold its memory during the wait.
Outcome<> charge_response(GroupCall& call, std::size_t bytes) {
  if (call.memory.try_grow(2 * bytes)) return {};
  return ApiError(ErrorCode::coordinator_not_available,
                  "the broker has no memory for the response");
}

/// Runs the step `ask(machine, step, request_id)`, and suspends until the request has a response
/// and its records are committed. The wait ends early if the client disconnects, the broker stops,
/// or other clients need the memory that this request holds.
template <class Response, class Ask>
Outcome<Response> deferred_response(GroupCall& call, const std::string& group_id, Ask ask) {
  constexpr Duration look_interval = 5s;
  const std::shared_ptr<Shard> shard = TRY(call.groups().shard_of(group_id, EmptyGroupId::invalid));
  struct OpenRequest {
    group::DeferredResponses& deferred;
    RequestId request_id = deferred.open();
    ~OpenRequest() { deferred.close(request_id); }
  };
  const OpenRequest open{shard->machine<GroupMachine>().deferred()};

  TRY(shard->check_not_stalled());
  TRY(shard->step<GroupMachine>(
      [&](GroupMachine& machine, Step& step) { ask(machine, step, open.request_id); }));

  Caller& caller = call.context.caller;
  Event wakeup;
  const LongPolls::Registration polling(caller.polls, wakeup);
  for (bool waited = false; open.deferred.template response<Response>(open.request_id) == nullptr;
       waited = true) {
    if (caller.polls.ended() || (waited && caller.memory.contended()))
      return ApiError(ErrorCode::coordinator_not_available);
    const Outcome<> woken = shard->wait_woken(open.request_id, wakeup,
                                              after(call.context.env.clock.now(), look_interval));
    if (!woken && woken.error().code != ErrorCode::request_timed_out) return woken.error();
  }

  Response response = std::move(*open.deferred.template response<Response>(open.request_id));
  TRY(charge_response(call, payload_bytes(response)));
  TRY(shard->wait_committed());
  return response;
}

/// Replaces `response` with an error if there is no memory for its assignment.
template <class Response>
void charge_assignment(GroupCall& call, Outcome<Response>& response) {
  if (!response || !response->assignment) return;
  std::size_t bytes = 0;
  for (const auto& topic : response->assignment->topic_partitions)
    bytes += sizeof(topic) + 4 * topic.partitions.size();
  if (const Outcome<> charged = charge_response(call, bytes); !charged) response = charged.error();
}

template <class Response>
Response heartbeat_response(Outcome<Response> result) {
  if (result) return std::move(*result);
  auto response = group::error_response<Response>(result.error().code);
  if (!result.error().message.empty()) response.error_message = result.error().message;
  return response;
}

Outcome<protocol::ConsumerGroupHeartbeatResponse> consumer_heartbeat(
    GroupCall& call, const protocol::ConsumerGroupHeartbeatRequest& request) {
  // Only the group's coordinator reports that the feature is off. That error is fatal for clients,
  // and another broker may have just started with old metadata.
  if (const Outcome<> served = check_consumer_groups(call); !served) {
    TRY(call.groups().shard_of(request.group_id, EmptyGroupId::valid));
    return served.error();
  }
  TRY(group::check_heartbeat(request, client_of(call), call.context.broker.config()));

  const access::Access access = access_of(call.context);
  group::Client client = client_of(call);
  if (!access.is_unrestricted())
    client.sees = [&](std::string_view topic) {
      return access.allows(acl::Operation::describe, acl::ResourceType::topic, topic);
    };

  Outcome<protocol::ConsumerGroupHeartbeatResponse> response;
  TRY(call.groups().decide(request.group_id, EmptyGroupId::valid,
                           [&](GroupMachine& machine, Step& step) {
                             response = machine.heartbeat(step, request, client);
                             charge_assignment(call, response);
                           }));
  return response;
}

Outcome<protocol::ShareGroupHeartbeatResponse> share_group_heartbeat(
    GroupCall& call, const protocol::ShareGroupHeartbeatRequest& request) {
  TRY(group::check_heartbeat(request));
  Outcome<protocol::ShareGroupHeartbeatResponse> response;
  const auto decision = [&](GroupMachine& machine, Step& step) {
    Outcome<> served = check_share_groups(call);
    if (served && request.member_epoch >= 0)
      served = check_share_state_topic(call.context.broker.config(), call.context.broker.image());
    response = served ? machine.share_heartbeat(step, request, client_of(call)) : served.error();
    charge_assignment(call, response);
  };
  TRY(call.groups().decide(request.group_id, EmptyGroupId::valid, decision));
  return response;
}

}  // namespace

Outcome<> check_consumer_groups(const GroupCall& call) {
  if (metadata::level_of(call.context.broker.image(), metadata::group_version) > 0) return {};
  return ApiError(ErrorCode::unsupported_version,
                  "the feature group.version is off in this cluster");
}

protocol::JoinGroupResponse handle(GroupCall& call, const protocol::JoinGroupRequest& request) {
  auto response = deferred_response<protocol::JoinGroupResponse>(
      call, request.group_id, [&](GroupMachine& machine, Step& step, RequestId request_id) {
        machine.join(step, request, client_of(call), request_id);
      });
  return response ? std::move(*response)
                  : group::join_error_response(response.error().code, request.member_id);
}

protocol::SyncGroupResponse handle(GroupCall& call, const protocol::SyncGroupRequest& request) {
  using Response = protocol::SyncGroupResponse;
  if (call.header.api_version >= 5 && !(request.protocol_type && request.protocol_name))
    return group::error_response<Response>(ErrorCode::inconsistent_group_protocol);
  auto response = deferred_response<Response>(
      call, request.group_id, [&](GroupMachine& machine, Step& step, RequestId request_id) {
        machine.sync(step, request, request_id);
      });
  if (response) return std::move(*response);

  // Clients do not expect COORDINATOR_LOAD_IN_PROGRESS here. They must join again anyway, because
  // the coordinator has changed.
  const ErrorCode error = response.error().code;
  return group::error_response<Response>(
      error == ErrorCode::coordinator_load_in_progress ? ErrorCode::rebalance_in_progress : error);
}

// A heartbeat response grants nothing, so it does not wait for a commit. While the shard loads, the
// error code is NONE, because any other code would make all members join again.
protocol::HeartbeatResponse handle(GroupCall& call, const protocol::HeartbeatRequest& request) {
  const Outcome<std::shared_ptr<Shard>> shard =
      call.groups().shard_of(request.group_id, EmptyGroupId::invalid);
  if (!shard)
    return {.error_code = shard.error().code == ErrorCode::coordinator_load_in_progress
                              ? ErrorCode::none
                              : shard.error().code};
  const auto response = (*shard)->step<GroupMachine>(
      [&](GroupMachine& machine, Step& step) { return machine.heartbeat(step, request); });
  return {.error_code = response ? *response : response.error().code};
}

protocol::LeaveGroupResponse handle(GroupCall& call, const protocol::LeaveGroupRequest& request) {
  protocol::LeaveGroupResponse response;
  const Outcome<> decided = call.groups().decide(
      request.group_id, EmptyGroupId::invalid, [&](GroupMachine& machine, Step& step) {
        response = machine.leave(step, request, call.header.api_version);
      });
  if (!decided) return group::error_response<protocol::LeaveGroupResponse>(decided.error().code);
  return response;
}

protocol::ConsumerGroupHeartbeatResponse handle(
    GroupCall& call, const protocol::ConsumerGroupHeartbeatRequest& request) {
  return heartbeat_response(consumer_heartbeat(call, request));
}

protocol::ShareGroupHeartbeatResponse handle(GroupCall& call,
                                             const protocol::ShareGroupHeartbeatRequest& request) {
  return heartbeat_response(share_group_heartbeat(call, request));
}

}  // namespace faultline
