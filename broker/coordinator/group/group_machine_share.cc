// The part of GroupMachine that serves share groups (KIP-932): their members, the leaders of their
// partitions, and tools. A group id has one type, so a share group is never converted.
#include <algorithm>
#include <utility>

#include "broker/catalog/probes.h"
#include "broker/coordinator/group/group_machine.h"

namespace faultline::group {
namespace {

using coordinator::StepCause;
using DescribedStarts = protocol::DescribeShareGroupOffsetsResponse::Group;

ApiError no_share_group(const std::string& id, bool is_taken) {
  return ApiError(ErrorCode::group_id_not_found,
                  "Group " + id + (is_taken ? " is not a share group." : " not found."));
}

Outcome<> check_no_members(const ShareGroup& group) {
  if (group.members().empty()) return {};
  return ApiError(ErrorCode::non_empty_group, "the group has members: stop its consumers first");
}

/// A partition stops while its writes are refused, and then its state cannot shrink either. So
/// acknowledgements may exceed the limits of all other requests by a quarter.
std::size_t delivery_budget(const GroupMemory& memory, std::size_t group_bytes) {
  const auto left = [](std::size_t limit, std::size_t used) {
    return std::max(limit + limit / 4, used) - used;
  };
  return std::min(left(memory.bytes_max, memory.bytes_used), left(group_bytes_max, group_bytes));
}

Outcome<> serve_leader(ShareStates& states, GroupContext& context, const Uuid& topic,
                       const protocol::ReadShareGroupStateRequest::Topic::Partition& wanted,
                       protocol::ReadShareGroupStateResponse::Topic::Partition& result) {
  const TopicIdPartition partition{topic, wanted.partition};
  const auto [state, cut_offset] =
      TRY(states.read(context, partition, wanted.leader_epoch, wanted.log_epochs));
  result.state_epoch = state->state_epoch;
  result.start_offset = state->start_offset;
  result.state_batches = state->ranges;
  result.cut_offset = cut_offset;
  if (auto& cause = context.step.cause)
    cause->share_claims.push_back({partition, wanted.leader_epoch, -1, cut_offset});
  return {};
}

Outcome<> serve_leader(ShareStates& states, GroupContext& context, const Uuid& topic,
                       const ShareStates::Write& wanted,
                       protocol::WriteShareGroupStateResponse::Topic::Partition& /*result*/) {
  TRY(states.write(context, topic, wanted));
  if (auto& cause = context.step.cause) {
    cause->share_claims.push_back({{topic, wanted.partition},
                                   wanted.leader_epoch,
                                   wanted.state_epoch,
                                   wanted.start_offset,
                                   wanted.state_batches});
  }
  return {};
}

/// A few bytes of the request read or rewrite a whole state. So once the states add up to the limit
/// of a write, the other partitions get an error after which the leader asks again.
template <class Request, class Response>
void serve_leader(ShareStates& states, GroupContext& context, const Request& request,
                  Response& response) {
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < request.topics.size(); ++i) {
    const auto& [topic, partitions] = request.topics[i];
    for (std::size_t j = 0; j < partitions.size(); ++j) {
      auto& result = response.results[i].partitions[j];
      result.error_code = bytes < context.config.coordinator_record_bytes_max()
                              ? code_of(serve_leader(states, context, topic, partitions[j], result))
                              : ErrorCode::coordinator_load_in_progress;
      if (const ShareStateValue* state = states.find({topic, result.partition}))
        bytes += context.group_id.size() + sizeof(protocol::ShareStateBatch) * state->ranges.size();
    }
  }
}

DescribedStarts::Topic::Partition described_start(std::int32_t index,
                                                  const ShareStateValue* state) {
  if (state == nullptr || state->start_offset == no_start_offset) return {index, no_start_offset};
  return {index, state->start_offset, state->leader_epoch};
}

}  // namespace

/// With `creates`, an unused id gets a share group, which stays only if `action` writes a record.
Outcome<> GroupMachine::with_share_group(Step& step, const std::string& group_id, bool creates,
                                         const ShareAction& action) {
  return with_group(step, group_id, [&](Group& group, GroupContext& context) -> Outcome<> {
    if (group.share) return action(*group.share, context);
    if (!creates || !group.is_blank()) return no_share_group(group_id, !group.is_blank());

    TRY(context.grow(0, group.bytes() + ShareGroup::bare_bytes));
    auto fresh = std::make_unique<ShareGroup>();
    const std::size_t records_before = step.records.size();
    Outcome<> outcome = action(*fresh, context);
    if (step.records.size() == records_before) return outcome;
    fresh->write_epochs(context);
    group.share = std::move(fresh);
    return outcome;
  });
}

Outcome<protocol::ShareGroupHeartbeatResponse> GroupMachine::share_heartbeat(
    Step& step, const protocol::ShareGroupHeartbeatRequest& request, const Client& client) {
  protocol::ShareGroupHeartbeatResponse response;
  const auto action = [&](ShareGroup& group, GroupContext& context) -> Outcome<> {
    step.caused_by(StepCause::contact, request.group_id, request.member_id, request.member_epoch);
    response = TRY(group.heartbeat(context, request, client));
    if (step.cause) step.cause->kind = StepCause::share_heartbeat;
    return {};
  };
  TRY(with_share_group(step, request.group_id, request.member_epoch == joining_epoch, action));
  return response;
}

template <class Response, class Request>
Response GroupMachine::serve_states(Step& step, const Request& request, StepCause::Kind kind) {
  auto response = share_state_errors<Response>(request, ErrorCode::group_id_not_found);
  with_group(step, request.group_id, [&](Group& group, GroupContext& context) {
    if (!group.share) return;
    step.caused_by(kind, request.group_id);
    context.budget_bytes = delivery_budget(memory_, group.charged_bytes);
    serve_leader(group.share->states(), context, request, response);
  });
  return response;
}

protocol::ReadShareGroupStateResponse GroupMachine::share_state(
    Step& step, const protocol::ReadShareGroupStateRequest& request) {
  return serve_states<protocol::ReadShareGroupStateResponse>(step, request, StepCause::share_read);
}

protocol::WriteShareGroupStateResponse GroupMachine::share_state(
    Step& step, const protocol::WriteShareGroupStateRequest& request) {
  return serve_states<protocol::WriteShareGroupStateResponse>(step, request,
                                                              StepCause::share_write);
}

Outcome<protocol::AlterShareGroupOffsetsResponse> GroupMachine::change(
    Step& step, const protocol::AlterShareGroupOffsetsRequest& request) {
  protocol::AlterShareGroupOffsetsResponse response;
  ShareStates::StartOffsets starts;
  for (const auto& [name, partitions] : request.topics) {
    const metadata::TopicImage* topic = step.image.topic(name);
    const Uuid id = topic == nullptr ? Uuid() : topic->id;
    response.responses.push_back({name, id});
    for (const auto& [index, start] : partitions) {
      const bool exists = step.image.partition(id, index) != nullptr;
      if (exists) starts[{id, index}] = std::max(start, no_start_offset);
      response.responses.back().partitions.push_back(
          {index, exists ? ErrorCode::none : ErrorCode::unknown_topic_or_partition});
    }
  }

  const auto action = [&](ShareGroup& group, GroupContext& context) -> Outcome<> {
    TRY(check_no_members(group));
    return group.states().reset(context, starts);
  };
  TRY(with_share_group(step, request.group_id, /*creates=*/true, action));
  reachable(probes::share_offsets_reset);
  step.caused_by(StepCause::share_reset, request.group_id);
  if (!step.cause) return response;
  for (const auto& [partition, start] : starts)
    step.cause->share_claims.push_back({.partition = partition, .start_offset = start});
  return response;
}

Outcome<protocol::DeleteShareGroupOffsetsResponse> GroupMachine::change(
    Step& step, const protocol::DeleteShareGroupOffsetsRequest& request) {
  protocol::DeleteShareGroupOffsetsResponse response;
  const auto action = [&](ShareGroup& group, GroupContext& context) -> Outcome<> {
    TRY(check_no_members(group));
    step.caused_by(StepCause::share_reset, request.group_id);
    for (const auto& [name] : request.topics) {
      const metadata::TopicImage* topic = step.image.topic(name);
      if (topic != nullptr && group.states().erase_topic(context, topic->id)) {
        response.responses.push_back({name, topic->id});
      } else {
        response.responses.push_back({name, Uuid(), ErrorCode::unknown_topic_or_partition,
                                      "the group has no offsets of this topic"});
      }
    }
    return {};
  };
  TRY(with_share_group(step, request.group_id, /*creates=*/false, action));
  return response;
}

protocol::ShareGroupDescribeResponse::Group GroupMachine::describe_share(
    const Step& step, const std::string& group_id) const {
  if (group_id.empty()) return {ErrorCode::invalid_group_id};
  const Group* group = find(group_id);
  if (group == nullptr || !group->share) {
    const ApiError error = no_share_group(group_id, group != nullptr);
    return {error.code, error.message};
  }
  protocol::ShareGroupDescribeResponse::Group description;
  group->share->describe(step.image, description);
  return description;
}

const ShareStates& GroupMachine::share_states(const std::string& group_id) const {
  const Group* group = find(group_id);
  return group != nullptr && group->share ? group->share->states() : no_states_;
}

DescribedStarts GroupMachine::describe_starts(
    const Step& step, const protocol::DescribeShareGroupOffsetsRequest::Group& request) const {
  const ShareStates& states = share_states(request.group_id);
  DescribedStarts described{request.group_id};
  if (!request.topics) {
    for (const auto& [partition, state] : states.entries()) {
      const metadata::TopicImage* topic = step.image.topic(partition.topic_id);
      if (topic == nullptr) continue;
      if (described.topics.empty() || described.topics.back().topic_id != topic->id)
        described.topics.push_back({topic->name, topic->id});
      described.topics.back().partitions.push_back(described_start(partition.partition, &state));
    }
    return described;
  }

  // A state that the request names twice is described once, because that reads all its ranges.
  std::set<TopicIdPartition> seen;
  for (const auto& [name, indexes] : *request.topics) {
    const metadata::TopicImage* topic = step.image.topic(name);
    const Uuid id = topic == nullptr ? Uuid() : topic->id;
    described.topics.push_back({name, id});
    for (const std::int32_t index : indexes) {
      const ShareStateValue* state = states.find({id, index});
      if (state == nullptr || seen.insert({id, index}).second)
        described.topics.back().partitions.push_back(described_start(index, state));
    }
  }
  return described;
}

}  // namespace faultline::group
