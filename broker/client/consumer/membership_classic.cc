// A member of a classic group sends JoinGroup and SyncGroup, and then sends heartbeats until the
// next rebalance.
#include <algorithm>
#include <tuple>

#include "base/sort.h"
#include "broker/client/consumer/assignors.h"
#include "broker/client/consumer/membership.h"
#include "broker/protocol/consumer_protocol.h"
#include "broker/protocol/messages/heartbeat.h"
#include "broker/protocol/messages/join_group.h"
#include "broker/protocol/messages/leave_group.h"
#include "broker/protocol/messages/sync_group.h"

namespace faultline::client {
namespace {

using protocol::ConsumerProtocolTopic;
using protocol::ErrorCode;
using protocol::JoinGroupResponse;
using protocol::SyncGroupRequest;

PartitionSet partitions_in(const std::vector<ConsumerProtocolTopic>& topics) {
  PartitionSet partitions;
  for (const ConsumerProtocolTopic& topic : topics) {
    for (const std::int32_t index : topic.partitions) partitions.insert({topic.topic, index});
  }
  return partitions;
}

class ClassicMember {
 public:
  explicit ClassicMember(const MemberParts& parts)
      : parts_(parts),
        config_(parts.config),
        member_(parts.membership),
        identity_(parts.membership.identity) {}

  // Joins the group or runs one heartbeat step. After a rebalance or an eviction, arranges for the
  // member to rejoin.
  ClientResult<> step() {
    if (member_.subscription != joined_with_) must_join_ = true;
    if (must_join_ && config_.protocol == GroupProtocol::classic &&
        std::exchange(member_.is_joined, false))
      member_.assign({});
    ClientResult<> done = must_join_ && member_.settled ? join() : heartbeat();
    if (done) return done;

    const ErrorCode code = done.error().code;
    const bool is_out =
        code == ErrorCode::unknown_member_id || code == ErrorCode::illegal_generation;
    if (!is_out && code != ErrorCode::rebalance_in_progress) return done;
    must_join_ = true;
    session_end_ = no_deadline;
    if (is_out) TRY(member_.lose_everything());
    if (code == ErrorCode::unknown_member_id) identity_.member_id.clear();
    return {};
  }

 private:
  ClientResult<> heartbeat() {
    if (parts_.cluster.clock().now() < next_heartbeat_) {
      TRY(member_.rest_until(next_heartbeat_));
      return {};
    }
    const protocol::HeartbeatRequest request{config_.group_id, identity_.generation,
                                             identity_.member_id, config_.instance_id};
    const auto response = parts_.coordinator.call(request, {.deadline = session_end_});
    if (response) renew_session();
    if (parts_.cluster.clock().now() >= session_end_)
      return ClientError(ErrorCode::unknown_member_id,
                         "no heartbeat got a response within session.timeout.ms");

    if (response || !response.error().retriable())
      next_heartbeat_ = parts_.within(config_.heartbeat_interval);
    if (!response) return response.error();
    if (parts_.cluster.clock().now() >= follow_up_) must_join_ = true;
    // The coordinator of a classic group does not watch topics: the group's leader does.
    if (!counts_.empty() && parts_.cluster.clock().now() >= next_count_)
      must_join_ = TRY(count_partitions()) || must_join_;
    return {};
  }

  void renew_session() {
    if (config_.without_coordinator == WithoutCoordinator::ends_session)
      session_end_ = parts_.within(config_.session_timeout);
  }

  CallOptions waiting() const { return {.broker_may_wait = config_.rebalance_timeout}; }

  protocol::JoinGroupRequest join_request() const {
    protocol::ConsumerProtocolSubscription subscription;
    subscription.topics = joined_with_.topics;
    subscription.owned_partitions = by_topic<ConsumerProtocolTopic>(member_.owned);
    subscription.generation_id = member_.owned.empty() ? -1 : identity_.generation;

    protocol::JoinGroupRequest request;
    request.group_id = config_.group_id;
    request.session_timeout_ms = wire_milliseconds(config_.session_timeout);
    request.rebalance_timeout_ms = wire_milliseconds(config_.rebalance_timeout);
    request.member_id = identity_.member_id;
    request.group_instance_id = config_.instance_id;
    request.protocol_type = protocol::consumer_protocol_type;
    const Blob metadata = protocol::encode_subscription(subscription);
    for (std::string& name : joined_with_.assignors(config_.protocol))
      request.protocols.push_back({std::move(name), metadata});
    return request;
  }

  ClientResult<> join() {
    const auto error_of = [](const JoinGroupResponse& response) {
      return response.error_code == ErrorCode::member_id_required ? ErrorCode::none
                                                                  : response.error_code;
    };
    joined_with_ = member_.subscription;
    JoinGroupResponse joined = TRY(parts_.coordinator.call(join_request(), waiting(), error_of));
    identity_.member_id = joined.member_id;
    if (joined.error_code == ErrorCode::member_id_required) return {};

    // If this member has missed a generation, its partitions may have had other owners in it. A
    // group without a leader uses the consumer protocol, and its coordinator handles this case.
    const std::int64_t next_generation = last_joined_ % INT32_MAX + 1;
    const bool missed_generation = !joined.leader.empty() && joined.generation_id != last_joined_ &&
                                   joined.generation_id != next_generation;
    last_joined_ = joined.generation_id;
    const PartitionSet claimed = member_.owned;
    if (missed_generation && !claimed.empty()) TRY(member_.lose_everything());

    const PartitionSet assigned = TRY(sync(joined));
    // The leader has left out the partitions that this member must give up. The next generation
    // assigns them.
    must_join_ = !std::ranges::includes(assigned, claimed);
    identity_.generation = joined.generation_id;
    member_.is_joined = true;
    member_.assign(assigned);
    renew_session();
    next_heartbeat_ = parts_.within(config_.heartbeat_interval);
    return {};
  }

  ClientResult<PartitionSet> sync(JoinGroupResponse& joined) {
    SyncGroupRequest request;
    request.group_id = config_.group_id;
    request.generation_id = joined.generation_id;
    request.member_id = joined.member_id;
    request.group_instance_id = config_.instance_id;
    request.protocol_type = protocol::consumer_protocol_type;
    request.protocol_name = joined.protocol_name;

    counts_.clear();
    follow_up_ = no_deadline;
    if (joined.leader == joined.member_id) request.assignments = TRY(lead(joined));
    const protocol::SyncGroupResponse response = TRY(parts_.coordinator.call(request, waiting()));
    return partitions_in(TRY(protocol::decode_assignment(response.assignment)).assigned_partitions);
  }

  // Computes the assignments of all members. Only the group's leader calls this.
  ClientResult<std::vector<SyncGroupRequest::Assignment>> lead(JoinGroupResponse& joined) {
    // In this order a static member gets the same range after a restart.
    sort_range(joined.members, {},
               [](const auto& one) { return std::tie(one.group_instance_id, one.member_id); });
    std::vector<Subscriber> subscribers;
    for (const JoinGroupResponse::Member& one : joined.members) {
      const protocol::ConsumerProtocolSubscription said =
          TRY(protocol::decode_subscription(one.metadata));
      subscribers.push_back({{said.topics.begin(), said.topics.end()},
                             partitions_in(said.owned_partitions),
                             said.generation_id});
      for (const std::string& topic : said.topics) counts_.try_emplace(topic);
    }
    TRY(count_partitions());

    std::vector<SyncGroupRequest::Assignment> assignments;
    const bool by_range = joined.protocol_name == range_assignor;
    if (joined.skip_assignment && !by_range) follow_up_ = parts_.within(config_.session_timeout);
    if (joined.skip_assignment) return assignments;

    const std::vector<PartitionSet> shares =
        by_range ? assign_ranges(subscribers, counts_) : assign_cooperatively(subscribers, counts_);
    for (std::size_t i = 0; i < shares.size(); ++i) {
      if (!std::ranges::includes(shares[i], subscribers[i].owned))
        follow_up_ = parts_.within(config_.session_timeout);
      protocol::ConsumerProtocolAssignment assignment;
      assignment.assigned_partitions = by_topic<ConsumerProtocolTopic>(shares[i]);
      assignments.push_back({joined.members[i].member_id, protocol::encode_assignment(assignment)});
    }
    return assignments;
  }

  /// Updates `counts_` and returns whether any count has changed.
  ClientResult<bool> count_partitions() {
    std::vector<std::string> topics;
    for (const auto& [topic, count] : counts_) topics.push_back(topic);
    const Metadata metadata =
        TRY(parts_.cluster.describe(std::move(topics), parts_.request_deadline()));
    const PartitionCounts before = counts_;
    next_count_ = parts_.within(parts_.cluster_config.metadata_age_max);
    for (auto& [topic, count] : counts_) {
      const TopicMetadata* found = metadata.topic(topic);
      count = found == nullptr ? 0 : static_cast<std::int32_t>(found->partitions.size());
      if (count == 0) next_count_ = {};
    }
    return counts_ != before;
  }

  // These members never change.
  const MemberParts& parts_;
  const GroupConfig& config_;
  Membership& member_;
  MemberIdentity& identity_;
  // These members change, and exist only in memory.
  bool must_join_ = true;
  Subscription joined_with_;       // That of the last JoinGroup.
  std::int64_t last_joined_ = -1;  // The generation that the member last joined.
  Time next_heartbeat_{};
  Time session_end_ = no_deadline;  // The time when the member ends its own session.
  // Only the group's leader uses these fields.
  PartitionCounts counts_;  // The partition counts of all members' topics.
  Time next_count_{};
  // The time when the leader rejoins, so that withheld partitions get assigned. Normally their old
  // owner triggers this by rejoining, but a static owner does not rejoin if it restarts first. A
  // restarted leader also sets this time, because it cannot know whether any partitions were
  // withheld.
  Time follow_up_ = no_deadline;
};

}  // namespace

ClientError keep_classic_membership(const MemberParts& parts) {
  ClassicMember member(parts);
  return parts.repeat([&] { return member.step(); });
}

ClientResult<> end_classic_membership(const MemberParts& parts, Time deadline) {
  const MemberIdentity& identity = parts.membership.identity;
  if (identity.instance_id.has_value()) return {};
  const protocol::LeaveGroupRequest request{
      identity.group_id, identity.member_id, {{identity.member_id, {}, {}}}};
  TRY(parts.coordinator.ask(request, {.deadline = deadline}));
  return {};
}

}  // namespace faultline::client
