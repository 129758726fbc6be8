// ConsumerGroupHeartbeat: a member uses this one request to join, to report the partitions that it
// owns, to receive its assignment, and to leave.
#include <algorithm>
#include <utility>

#include "base/regex.h"
#include "broker/catalog/bugs.h"
#include "broker/config/group_config.h"
#include "broker/coordinator/group/consumer_group.h"

namespace faultline::group {
namespace {

using protocol::ConsumerGroupHeartbeatRequest;
using protocol::ConsumerGroupHeartbeatResponse;

/// The shortest heartbeat interval that the coordinator requests. It requests an early heartbeat
/// while the member's topic pattern is still being matched or its target assignment is not yet
/// computed.
constexpr Duration quickest_interval = 20ms;

/// Returns the reason why the request is invalid, or an empty string if the request is valid.
std::string_view flaw_of(const ConsumerGroupHeartbeatRequest& request, codec::Version version) {
  const auto is_name = [](const std::string& text) {
    return text.find_first_not_of(' ') != std::string::npos && text.size() <= name_bytes_max;
  };
  const bool joins = request.member_epoch == joining_epoch;

  if (!is_name(request.group_id)) return "the group id is empty or too long";
  if (!is_name(request.member_id) && !(request.member_id.empty() && joins && version == 0))
    return "the member id is empty or too long";
  if (request.instance_id && !is_name(*request.instance_id))
    return "the instance id is empty or too long";
  if (request.rack_id && !is_name(*request.rack_id)) return "the rack is empty or too long";
  if (request.member_epoch < away_epoch) return "the member epoch is below -2";
  if (request.member_epoch == away_epoch && !request.instance_id)
    return "only a static member can leave for a while";

  if (!joins) return {};
  if (request.rebalance_timeout_ms < 0)
    return "a member that joins must give its rebalance timeout";
  if (!request.topic_partitions || !request.topic_partitions->empty())
    return "a member that joins must report an empty list of partitions";
  if (!request.subscribed_topic_names && !request.subscribed_topic_regex)
    return "a member that joins must give topics or a regular expression";
  return {};
}

/// A member that has lost a response still sends its previous epoch. The group accepts that epoch
/// if the member reports only partitions that it owns.
Outcome<> check_epoch(const Holding& holding, std::int32_t epoch,
                      const std::optional<Partitions>& reported) {
  if (epoch == holding.epoch) return {};
  const auto is_own = [&](const TopicIdPartition& partition) {
    return holding.owned_since(partition).has_value();
  };
  if (epoch == holding.previous_epoch && reported &&
      std::all_of(reported->begin(), reported->end(), is_own))
    return {};
  return ApiError(ErrorCode::fenced_member_epoch, "the member has epoch " +
                                                      std::to_string(holding.epoch) +
                                                      ": give all partitions up and join again");
}

/// Adds the assignment to `response` if `must_send` is set or a reminder is due. A heartbeat can
/// time out in the client and still change the member's assignment, and the client never learns
/// that it missed the response. The coordinator therefore repeats the assignment once per heartbeat
/// interval, until the member reports that it owns the assigned partitions.
void attach_assignment(Time now, ConsumerMember& member, bool must_send,
                       const std::optional<Partitions>& reported,
                       ConsumerGroupHeartbeatResponse& response) {
  const bool owns_assignment = reported && *reported == partitions_in(member.holding.assigned);
  if (owns_assignment) member.remind_at = no_deadline;
  if (!must_send && now < member.remind_at) return;
  if (!owns_assignment) member.remind_at = now + response.heartbeat_interval_ms * 1ms;
  response.assignment = {by_topic<ConsumerGroupHeartbeatResponse::TopicPartitions>(
      partitions_in(member.holding.assigned))};
}

}  // namespace

Outcome<> check_heartbeat(const ConsumerGroupHeartbeatRequest& request, const Client& client,
                          const BrokerConfig& config) {
  if (const std::string_view flaw = flaw_of(request, client.version); !flaw.empty())
    return ApiError(ErrorCode::invalid_request, std::string(flaw));
  if (const auto& name = request.server_assignor) {
    if ((*name != "uniform" && *name != "range") ||
        config.group_consumer_assignors.find(*name) == std::string::npos) {
      return ApiError(ErrorCode::unsupported_assignor,
                      "the assignors of this broker are " + config.group_consumer_assignors);
    }
  }

  if (const auto& pattern = request.subscribed_topic_regex;
      pattern && !pattern->empty() && request.member_epoch >= joining_epoch) {
    if (const Result<Regex> regex = Regex::compile(*pattern); !regex)
      return ApiError(ErrorCode::invalid_regular_expression, regex.error().detail);
  }
  return {};
}

Outcome<ConsumerGroupHeartbeatResponse> ConsumerGroup::heartbeat(
    GroupContext& context, const ConsumerGroupHeartbeatRequest& request, const Client& client) {
  ConsumerGroupHeartbeatResponse response;
  if (request.member_epoch < joining_epoch) {
    TRY(step_out(context, request));
    response.member_id = request.member_id;
    response.member_epoch = request.member_epoch;
    return response;
  }

  const bool joins = request.member_epoch == joining_epoch;
  const bool subscribes = request.subscribed_topic_names || request.subscribed_topic_regex;
  std::optional<Partitions> reported;
  if (request.topic_partitions) reported = partitions_in(*request.topic_partitions);
  ConsumerMember* known = TRY(joins ? find_joiner(request.member_id, request.instance_id)
                                    : members_.identify(request.member_id, request.instance_id));
  if (!joins) TRY(check_epoch(known->holding, request.member_epoch, reported));

  ConsumerMember& member = *TRY(update(context, request, client, known));
  const Time next_work_at = TRY(refresh(context, member, subscribes, client.sees));
  if (joins) hold(member, {.state = MemberState::waiting});
  const bool moved = reconcile(context, member, request.member_epoch, reported);
  renew(context, member);

  response.member_id = member.id;
  response.member_epoch = member.holding.epoch;
  response.heartbeat_interval_ms =
      effective_group_config(context.config, context.step.image, context.group_id)
          .heartbeat_interval_ms;
  if (next_work_at != no_deadline) {
    const auto soon_ms =
        static_cast<std::int32_t>((next_work_at - context.step.now + quickest_interval) / 1ms);
    response.heartbeat_interval_ms = std::min(response.heartbeat_interval_ms, soon_ms);
  }

  // After an error a client sends all fields again, because it may have missed a response. It then
  // gets its assignment again.
  const bool is_full_request = subscribes && reported && request.rebalance_timeout_ms >= 0;
  const bool must_send = moved || is_full_request || request.member_epoch != member.holding.epoch;
  attach_assignment(context.step.now, member, must_send, reported, response);
  return response;
}

/// Returns the member that the joining member replaces, or nullptr.
Outcome<ConsumerMember*> ConsumerGroup::find_joiner(const std::string& member_id,
                                                    const InstanceId& instance_id) {
  if (ConsumerMember* same = members_.find(member_id)) {
    if (same->instance_id == instance_id) return same;
    return ApiError(ErrorCode::invalid_request, "the member has joined with another instance id");
  }
  ConsumerMember* predecessor = members_.find_instance(instance_id);
  // A static member of the classic protocol does not announce that it leaves, so it can be replaced
  // at any time.
  if (predecessor == nullptr || predecessor->holding.epoch == away_epoch ||
      predecessor->profile.classic)
    return predecessor;
  return ApiError(ErrorCode::unreleased_instance_id,
                  "member " + predecessor->id + " still has this instance id");
}

/// Applies the request's profile and subscription to a new or `known` member. Fields that the
/// request omits keep their values.
Outcome<ConsumerMember*> ConsumerGroup::update(GroupContext& context,
                                               const ConsumerGroupHeartbeatRequest& request,
                                               const Client& client, ConsumerMember* known) {
  const bool joins = request.member_epoch == joining_epoch;
  Profile profile = joins ? Profile() : known->profile;
  profile.client_id = client.id;
  profile.client_host = client.host();
  profile.classic.reset();
  if (request.rack_id) profile.rack_id = request.rack_id;
  if (request.server_assignor) profile.assignor = request.server_assignor;
  if (bug(bugs::assignor_change_ignored) && !joins) profile.assignor = known->profile.assignor;
  if (request.rebalance_timeout_ms >= 0)
    profile.rebalance_timeout_ms = request.rebalance_timeout_ms;

  if (!joins && !request.subscribed_topic_names && !request.subscribed_topic_regex &&
      profile == known->profile)
    return known;

  const Subscription none;
  const Subscription& before = joins ? none : known->subscription->first;
  ConsumerMember fresh{request.member_id, joins ? request.instance_id : known->instance_id,
                       std::move(profile)};
  if (fresh.id.empty()) {
    const std::uint64_t high = context.step.random.next();
    fresh.id = faultline::to_string(Uuid::of(high, context.step.random.next()));
  }
  return enrol(context, std::move(fresh),
               Subscription::of(request.subscribed_topic_names.value_or(before.topics),
                                request.subscribed_topic_regex.value_or(before.pattern)),
               known);
}

/// Handles a heartbeat that leaves the group. A static member that leaves temporarily keeps its
/// assigned partitions.
Outcome<> ConsumerGroup::step_out(GroupContext& context,
                                  const ConsumerGroupHeartbeatRequest& request) {
  ConsumerMember& member = *TRY(members_.identify(request.member_id, request.instance_id));
  if (request.member_epoch == leaving_epoch) {
    remove(context, member);
    return {};
  }
  hold(member, {.epoch = away_epoch, .assigned = member.holding.assigned});
  member.must_act_by = no_deadline;
  context.write(RecordType::current, member.id, member.holding.value());
  return {};
}

}  // namespace faultline::group
