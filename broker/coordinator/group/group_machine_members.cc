// Routes the requests of members to the classic group or the consumer group of their group id.

#include "broker/coordinator/group/group_machine.h"

namespace faultline::group {

void GroupMachine::join(Step& step, const protocol::JoinGroupRequest& request, const Client& client, Ticket ticket) {
  const Outcome<> taken = with_group(step, request.group_id, [&](Group& group, Turn& turn) -> Outcome<> {
    const Join join = TRY(check_join(request, client, ticket, config_));
    if (!group.has_members() && !request.member_id.empty() && !group.promised.expects(join))
      return Refusal(ErrorCode::unknown_member_id);
    if (group.consumer && group.has_members()) return group.consumer->join(turn, join);
    if (!group.classic) group.make_classic(turn);
    return group.classic->join(turn, join);
  });
  if (!taken) held_.give(step, ticket, refused_join(taken.error().code, request.member_id));
}

void GroupMachine::sync(Step& step, const protocol::SyncGroupRequest& request, Ticket ticket) {
  const Outcome<> taken = with_group(step, request.group_id, [&](Group& group, Turn& turn) -> Outcome<> {
    if (!group.has_members()) return Refusal(ErrorCode::unknown_member_id);
    return group.classic ? group.classic->sync(turn, request, ticket) : group.consumer->sync(turn, request, ticket);
  });
  if (!taken) held_.give(step, ticket, refused<protocol::SyncGroupResponse>(taken.error().code));
}

ErrorCode GroupMachine::heartbeat(Step& step, const protocol::HeartbeatRequest& request) {
  return code_of(with_group(step, request.group_id, [&](Group& group, Turn& turn) -> Outcome<> {
    if (!group.has_members()) return Refusal(ErrorCode::unknown_member_id);
    const Claim claim{request.member_id, request.group_instance_id, request.generation_id};
    return group.classic ? group.classic->heartbeat(turn, claim) : group.consumer->heartbeat(turn, claim);
  }));
}

protocol::LeaveGroupResponse GroupMachine::leave(Step& step, const protocol::LeaveGroupRequest& request, codec::Version version) {
  protocol::LeaveGroupResponse response;
  with_group(step, request.group_id, [&](Group& group, Turn& turn) {
    const auto leave_one = [&](const std::string& id, const InstanceId& instance_id) {
      if (group.promised.remove(id)) return ErrorCode::none;
      if (!group.has_members()) return ErrorCode::unknown_member_id;
      return code_of(group.classic ? group.classic->leave(turn, id, instance_id) : group.consumer->leave(turn, id, instance_id));
    };
    if (version < 3) response.error_code = leave_one(request.member_id, std::nullopt);
    for (const auto& [id, instance_id, reason] : request.members)
      response.members.push_back({id, instance_id, leave_one(id, instance_id)});
    if (group.classic) group.classic->advance(turn);
  });
  return response;
}

Outcome<protocol::ConsumerGroupHeartbeatResponse> GroupMachine::heartbeat(Step& step,
                                                                          const protocol::ConsumerGroupHeartbeatRequest& request,
                                                                          const Client& client) {
  protocol::ConsumerGroupHeartbeatResponse response;
  const Outcome<> taken = with_group(step, request.group_id, [&](Group& group, Turn& turn) -> Outcome<> {
    if (!group.consumer) {
      if (request.member_epoch != joining_epoch)
        return Refusal(ErrorCode::group_id_not_found, "there is no consumer group of this id");
      TRY(group.make_consumer(turn));
    }
    group.promised.remove(request.member_id);  // so that no other member can join with this id
    response = TRY(group.consumer->heartbeat(turn, request, client));
    return {};
  });
  if (!taken) return taken.error();
  return response;
}

}  // namespace faultline::group
