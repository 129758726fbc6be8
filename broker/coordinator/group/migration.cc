// Supports classic members in a consumer group, and converts a live group from one kind to the
// other (KIP-848).
//
// For a classic member the broker emulates a classic group in which that member is never the
// leader. JoinGroup reports the member's partitions and moves it one step towards its target.
// SyncGroup fetches the resulting assignment. Heartbeat announces a rebalance when another step is
// possible. The member epoch serves as the generation.
#include <algorithm>
#include <utility>

#include "broker/coordinator/group/classic_group.h"
#include "broker/coordinator/group/consumer_group.h"
#include "broker/coordinator/group/memory.h"
#include "broker/protocol/consumer_protocol.h"

namespace faultline::group {
namespace {

/// Converts partitions from topic names to topic ids, and skips unknown topics.
Partitions partitions_named(const std::vector<protocol::ConsumerProtocolTopic>& topics,
                            const metadata::ClusterImage& image) {
  std::vector<TopicShare> known;
  for (const auto& [name, partitions] : topics) {
    if (const metadata::TopicImage* topic = image.topic(name))
      known.push_back({topic->id, partitions, std::nullopt});
  }
  return partitions_in(known);
}

/// Encodes the assignment in the same version as the member's subscription.
Blob classic_assignment(const Grants& grants, const Protocol& offer,
                        const metadata::ClusterImage& image) {
  protocol::ConsumerProtocolAssignment assignment;
  if (const auto subscription = protocol::decode_subscription(offer.metadata))
    assignment.version = subscription->version;
  for (TopicShare& share : by_topic<TopicShare>(partitions_in(grants))) {
    if (const metadata::TopicImage* topic = image.topic(share.topic_id))
      assignment.assigned_partitions.push_back({topic->name, std::move(share.partitions)});
  }
  return protocol::encode_assignment(assignment);
}

bool policy_allows(const BrokerConfig& config, std::string_view direction) {
  return config.group_consumer_migration_policy == "bidirectional" ||
         config.group_consumer_migration_policy == direction;
}

/// Returns the error for a classic group that cannot be converted to a consumer group.
ApiError stays_classic(const std::string& why) {
  return {ErrorCode::group_id_not_found,
          "the group is a classic one and cannot be converted: " + why};
}

}  // namespace

Outcome<> ConsumerGroup::join(GroupContext& context, const Join& join) {
  const protocol::JoinGroupRequest& request = join.request;
  ConsumerMember* known = members_.find_instance(request.group_instance_id);
  if (!request.member_id.empty() && !context.promised.expects(join))
    known = TRY(members_.identify(request.member_id, request.group_instance_id));

  const Protocol* common = classic_support_.first_common(
      join.protocols,
      known != nullptr && known->profile.classic ? &known->profile.classic->protocols : nullptr);
  const bool may_mix =
      known != nullptr || context.config.group_consumer_migration_policy != "disabled";
  if (request.protocol_type != protocol::consumer_protocol_type || common == nullptr || !may_mix)
    return ApiError(ErrorCode::inconsistent_group_protocol);
  auto wish = protocol::decode_subscription(common->metadata);
  if (!wish) return ApiError(ErrorCode::inconsistent_group_protocol);
  if (PromisedIds::needed_by(join)) return context.promised.promise(context, join);

  ConsumerMember fresh{
      join.member_id(context),
      known == nullptr ? request.group_instance_id : known->instance_id,
      {wish->rack_id, std::string(join.client.id), join.client.host(), join.rebalance_timeout_ms,
       std::nullopt, ClassicTerms{request.session_timeout_ms, join.protocols}}};
  context.promised.remove(fresh.id);
  ConsumerMember& member =
      *TRY(enrol(context, std::move(fresh), Subscription::of(std::move(wish->topics), {}), known));

  TRY(refresh(context, member, /*has_news=*/true));
  reconcile(context, member, member.holding.epoch,
            partitions_named(wish->owned_partitions, context.step.image));
  renew(context, member);
  member.must_act_by = context.timer(join.rebalance_timeout_ms);

  context.deferred.give(context.step, join.request_id,
                        protocol::JoinGroupResponse{.generation_id = member.holding.epoch,
                                                    .protocol_type = request.protocol_type,
                                                    .protocol_name = common->name,
                                                    .leader = {},
                                                    .member_id = member.id,
                                                    .members = {}});
  return {};
}

Outcome<ConsumerMember*> ConsumerGroup::classic_member(const Claim& claim) {
  ConsumerMember* member = TRY(members_.identify(claim.member_id, claim.instance_id));
  if (!member->profile.classic) return ApiError(ErrorCode::unknown_member_id);
  if (claim.generation != member->holding.epoch) return ApiError(ErrorCode::illegal_generation);
  return member;
}

Outcome<> ConsumerGroup::sync(GroupContext& context, const protocol::SyncGroupRequest& request,
                              RequestId request_id) {
  ConsumerMember& member =
      *TRY(classic_member({request.member_id, request.group_instance_id, request.generation_id}));
  const std::vector<Protocol>& protocols = member.profile.classic->protocols;
  const Protocol* offer = request.protocol_name ? find_protocol(protocols, *request.protocol_name)
                                                : classic_support_.first_common(protocols);
  if (offer == nullptr ||
      (request.protocol_type && *request.protocol_type != protocol::consumer_protocol_type)) {
    return ApiError(ErrorCode::inconsistent_group_protocol);
  }
  if (member.holding.epoch != target_epoch_ && member.holding.state != MemberState::revoking)
    return ApiError(ErrorCode::rebalance_in_progress);

  renew(context, member);
  member.must_act_by = no_deadline;
  context.deferred.give(
      context.step, request_id,
      protocol::SyncGroupResponse{
          .protocol_type = request.protocol_type,
          .protocol_name = request.protocol_name,
          .assignment = classic_assignment(member.holding.assigned, *offer, context.step.image)});
  return {};
}

Outcome<> ConsumerGroup::heartbeat(GroupContext& context, const Claim& claim) {
  ConsumerMember& member = *TRY(classic_member(claim));
  renew(context, member);
  TRY(refresh(context, member, /*has_news=*/false));
  // The member must rejoin only if it has partitions to revoke or can move towards its target.
  if (member.holding.revoking.empty() &&
      !ownership_.next(member.holding, member.target, target_epoch_, std::nullopt))
    return {};
  if (member.must_act_by == no_deadline)
    member.must_act_by = context.timer(member.profile.rebalance_timeout_ms);
  return ApiError(ErrorCode::rebalance_in_progress);
}

Outcome<std::unique_ptr<ConsumerGroup>> ConsumerGroup::upgraded(GroupContext& context,
                                                                const ClassicGroup& classic) {
  if (!classic.members().empty()) {
    if (!policy_allows(context.config, "upgrade"))
      return stays_classic("group.consumer.migration.policy forbids it");
    if (classic.protocol_type() != protocol::consumer_protocol_type)
      return stays_classic("its members are not consumers");
    if (std::ssize(classic.members()) > context.config.group_consumer_max_size)
      return stays_classic("it has too many members");
  }

  auto group = std::make_unique<ConsumerGroup>();
  group->group_.epoch = group->target_epoch_ = classic.generation();
  TRY(group->adopt(context, classic));

  std::vector<coordinator::StateRecord> records;
  std::size_t bytes = 0;
  for (const Record& record : group->records(context.group_id)) {
    const auto& [key, value, header] = records.emplace_back(encode(record));
    bytes += key.size() + (value ? value->size() : 0);
  }
  if (!context.check_write(bytes, "the converted group"))
    return stays_classic("its records would exceed message.max.bytes");
  TRY(context.grow(classic.unused() ? 0 : classic.bytes(), group->bytes()));

  for (coordinator::StateRecord& record : records) context.step.write(std::move(record));
  if (!group->empty()) group->raise_epoch(context);
  return group;
}

/// Copies the members of `classic` into this group, with their subscriptions and partitions.
Outcome<> ConsumerGroup::adopt(GroupContext& context, const ClassicGroup& classic) {
  const auto unowned_among = [&](const std::vector<protocol::ConsumerProtocolTopic>& topics) {
    Grants grants;
    for (const TopicIdPartition& partition : partitions_named(topics, context.step.image)) {
      if (context.step.image.partition(partition.topic_id, partition.partition) != nullptr &&
          !ownership_.taken(partition))
        grants[partition] = target_epoch_;
    }
    return grants;
  };

  std::vector<std::pair<ConsumerMember*, const Blob*>> adopted;
  std::size_t names = 0;
  for (const auto& [id, old] : classic.members()) {
    const Blob& metadata = old.terms.protocols.front().metadata;
    auto wish = protocol::decode_subscription(metadata);
    const auto assignment = protocol::decode_assignment(old.assignment);
    if (!wish || !assignment)
      return stays_classic("the bytes of a member are not those of a consumer");
    if (assignment->user_data && !assignment->user_data->empty())
      return stays_classic("its assignor sends data of its own");

    names += wish->topics.size() + wish->owned_partitions.size() +
             assignment->assigned_partitions.size();
    Profile profile{wish->rack_id, old.client_id, old.client_host, old.rebalance_timeout_ms,
                    std::nullopt,  old.terms};
    ConsumerMember& member = add(context, {id, old.instance_id, std::move(profile)},
                                 Subscription::of(std::move(wish->topics), {}));
    hold(member, {target_epoch_, target_epoch_, MemberState::stable,
                  unowned_among(assignment->assigned_partitions)});
    set_target(member, partitions_in(member.holding.assigned));
    renew(context, member);

    if (names > topic_names_max || bytes() > classic.bytes() + context.budget_bytes)
      return stays_classic("it would be too large");
    adopted.emplace_back(&member, &metadata);
  }

  // Between the two rounds of a cooperative rebalance, a member still owns partitions that are in
  // no member's assignment.
  for (const auto& [member, metadata] : adopted) {
    Grants revoking = unowned_among(protocol::decode_subscription(*metadata)->owned_partitions);
    if (revoking.empty()) continue;
    hold(*member, {target_epoch_, target_epoch_, MemberState::revoking, member->holding.assigned,
                   std::move(revoking)});
  }
  return {};
}

bool ConsumerGroup::should_downgrade(const BrokerConfig& config) const {
  if (members_.empty() || classic_support_.members() != members_.size()) return false;
  // The group must fit into one classic record.
  if (member_bytes_ > config.coordinator_record_bytes_max()) return false;
  return policy_allows(config, "downgrade") && std::ssize(members_) <= config.group_max_size &&
         classic_support_.first_common(members_.begin()->second.profile.classic->protocols) !=
             nullptr;
}

// No member has an epoch above the target epoch, so the generations continue from that epoch. The
// record names no leader, which makes the classic group rebalance.
ClassicValue ConsumerGroup::downgraded(const GroupContext& context) const {
  ClassicValue value{std::string(protocol::consumer_protocol_type),
                     target_epoch_,
                     std::nullopt,
                     std::nullopt,
                     context.step.wall_ms,
                     {}};

  for (const auto& [id, member] : members_) {
    const Profile& profile = member.profile;
    if (!value.protocol)
      value.protocol = classic_support_.first_common(profile.classic->protocols)->name;
    const Protocol& offer = *find_protocol(profile.classic->protocols, *value.protocol);
    Grants owned = member.holding.assigned;
    owned.insert(member.holding.revoking.begin(), member.holding.revoking.end());
    value.members.push_back({id, member.instance_id, profile.client_id, profile.client_host,
                             profile.rebalance_timeout_ms, profile.classic->session_timeout_ms,
                             offer.metadata, classic_assignment(owned, offer, context.step.image)});
  }
  return value;
}

}  // namespace faultline::group
