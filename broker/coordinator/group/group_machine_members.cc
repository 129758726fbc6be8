// Routes the requests of members to the classic group or the consumer group of their group id.

#include "broker/coordinator/group/group_machine.h"

namespace faultline::group {

void GroupMachine::join(Step& step, const protocol::JoinGroupRequest& request, const Client& client,
                        RequestId request_id) {
  step.caused_by(coordinator::StepCause::contact, request.group_id, request.member_id);
  const Outcome<> taken =
      with_group(step, request.group_id, [&](Group& group, GroupContext& context) -> Outcome<> {
        const Join join = TRY(check_join(request, client, request_id, config_));
        if (group.share) return ApiError(ErrorCode::inconsistent_group_protocol);
        if (!group.has_members() && !request.member_id.empty() && !group.promised.expects(join))
          return ApiError(ErrorCode::unknown_member_id);
        if (group.consumer && group.has_members()) return group.consumer->join(context, join);
        if (!group.classic) group.make_classic(context);
        return group.classic->join(context, join);
      });
  if (!taken)
    deferred_.give(step, request_id, join_error_response(taken.error().code, request.member_id));
}

void GroupMachine::sync(Step& step, const protocol::SyncGroupRequest& request,
                        RequestId request_id) {
  step.caused_by(coordinator::StepCause::contact, request.group_id, request.member_id);
  const Outcome<> taken =
      with_group(step, request.group_id, [&](Group& group, GroupContext& context) -> Outcome<> {
        if (!group.has_members()) return ApiError(ErrorCode::unknown_member_id);
        return group.classic ? group.classic->sync(context, request, request_id)
                             : group.consumer->sync(context, request, request_id);
      });
  if (!taken)
    deferred_.give(step, request_id,
                   error_response<protocol::SyncGroupResponse>(taken.error().code));
}

ErrorCode GroupMachine::heartbeat(Step& step, const protocol::HeartbeatRequest& request) {
  const ErrorCode code = code_of(
      with_group(step, request.group_id, [&](Group& group, GroupContext& context) -> Outcome<> {
        if (!group.has_members()) return ApiError(ErrorCode::unknown_member_id);
        const Claim claim{request.member_id, request.group_instance_id, request.generation_id};
        return group.classic ? group.classic->heartbeat(context, claim)
                             : group.consumer->heartbeat(context, claim);
      }));
  const bool is_accepted = code == ErrorCode::none || code == ErrorCode::rebalance_in_progress;
  step.caused_by(is_accepted ? coordinator::StepCause::heartbeat : coordinator::StepCause::contact,
                 request.group_id, request.member_id, request.generation_id);
  return code;
}

protocol::LeaveGroupResponse GroupMachine::leave(Step& step,
                                                 const protocol::LeaveGroupRequest& request,
                                                 codec::Version version) {
  step.caused_by(coordinator::StepCause::other, request.group_id);
  protocol::LeaveGroupResponse response;
  with_group(step, request.group_id, [&](Group& group, GroupContext& context) {
    const auto leave_one = [&](const std::string& id, const InstanceId& instance_id) {
      if (group.promised.remove(id)) return ErrorCode::none;
      if (!group.has_members()) return ErrorCode::unknown_member_id;
      return code_of(group.classic ? group.classic->leave(context, id, instance_id)
                                   : group.consumer->leave(context, id, instance_id));
    };

    if (version < 3) response.error_code = leave_one(request.member_id, std::nullopt);
    for (const auto& [id, instance_id, reason] : request.members)
      response.members.push_back({id, instance_id, leave_one(id, instance_id)});
    if (group.classic) group.classic->advance(context);
  });
  return response;
}

Outcome<protocol::ConsumerGroupHeartbeatResponse> GroupMachine::heartbeat(
    Step& step, const protocol::ConsumerGroupHeartbeatRequest& request, const Client& client) {
  protocol::ConsumerGroupHeartbeatResponse response;
  const Outcome<> taken =
      with_group(step, request.group_id, [&](Group& group, GroupContext& context) -> Outcome<> {
        if (!group.consumer) {
          if (request.member_epoch != joining_epoch || group.share)
            return ApiError(ErrorCode::group_id_not_found, "there is no consumer group of this id");
          // A conversion for a member that is then refused would be undone at once, and would make
          // all other members rebalance.
          if (group.classic && group.has_members() &&
              std::ssize(group.classic->members()) == config_.group_consumer_max_size &&
              !group.classic->members().instances().contains(request.instance_id.value_or("")))
            return ApiError(ErrorCode::group_max_size_reached,
                            "the group has group.consumer.max.size members");
          TRY(group.make_consumer(context));
        }
        group.promised.remove(request.member_id);  // No other member may join with this id.
        response = TRY(group.consumer->heartbeat(context, request, client));
        return {};
      });
  step.caused_by(taken && request.member_epoch > joining_epoch ? coordinator::StepCause::heartbeat
                                                               : coordinator::StepCause::contact,
                 request.group_id, request.member_id, request.member_epoch);
  if (!taken) return taken.error();
  return response;
}

}  // namespace faultline::group
