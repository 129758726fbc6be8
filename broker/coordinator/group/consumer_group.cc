#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/sequence.h"
#include "broker/catalog/bugs.h"
#include "broker/config/group_config.h"
#include "broker/coordinator/group/consumer_group.h"
#include "broker/coordinator/group/memory.h"

namespace faultline::group {
namespace {

std::size_t key_bytes(const GroupContext& context, const ConsumerMember& member) {
  return context.group_id.size() + member.id.size();
}

/// The group id and the member id count three times, because they are in the keys of three records.
std::size_t member_bytes(const GroupContext& context, const ConsumerMember& member) {
  const Profile& profile = member.profile;
  return 3 * key_bytes(context, member) + 2 * bytes_of(member.instance_id) +
         bytes_of(profile.rack_id) + profile.client_id.size() + profile.client_host.size() +
         (profile.classic ? 2 * bytes_of(profile.classic->protocols) : 0);
}

}  // namespace

MemberValue ConsumerMember::value() const {
  const auto& [topics, pattern] = subscription->first;
  return {instance_id,
          profile.rack_id,
          profile.client_id,
          profile.client_host,
          topics,
          pattern,
          profile.rebalance_timeout_ms,
          profile.assignor,
          profile.classic};
}

bool ConsumerGroup::restore(GroupContext& context, const Key& key, Value value) {
  if (const auto* group = std::get_if<GroupEpochValue>(&value)) {
    group_ = *group;
  } else if (const auto* target_epoch = std::get_if<TargetEpochValue>(&value)) {
    target_epoch_ = target_epoch->epoch;
  } else if (auto* pattern = std::get_if<PatternValue>(&value)) {
    return subscriptions_.restore(key.name, std::move(*pattern));
  } else if (auto* stored = std::get_if<MemberValue>(&value)) {
    Profile profile{stored->rack_id,     stored->client_id,
                    stored->client_host, stored->rebalance_timeout_ms,
                    stored->assignor,    std::move(stored->classic)};
    renew(context, add(context, {key.name, stored->instance_id, std::move(profile)},
                       Subscription::of(std::move(stored->topics), stored->pattern.value_or(""))));
  } else if (ConsumerMember* member = members_.find(key.name); member == nullptr) {
    return false;
  } else if (const auto* target = std::get_if<TargetValue>(&value)) {
    set_target(*member, partitions_in(target->topics));
  } else {
    hold(*member, Holding::of(std::get<CurrentValue>(value)));
    if (!member->holding.revoking.empty())
      member->must_act_by = context.timer(member->profile.rebalance_timeout_ms);
  }
  return true;
}

ConsumerMember& ConsumerGroup::add(const GroupContext& context, ConsumerMember member,
                                   Subscription subscription) {
  member.subscription = subscriptions_.add(context, std::move(subscription));
  member_bytes_ += member_bytes(context, member);
  key_bytes_ += key_bytes(context, member);
  if (member.profile.classic) classic_support_.add(member.profile.classic->protocols);
  return members_.add(std::move(member));
}

/// Removes the member from the roster only. The caller must release or reuse its subscription and
/// its partitions.
ConsumerMember ConsumerGroup::take(GroupContext& context, ConsumerMember& member) {
  ENSURE(key_bytes_ >= key_bytes(context, member));
  member_bytes_ -= member_bytes(context, member);
  key_bytes_ -= key_bytes(context, member);
  if (member.profile.classic) classic_support_.remove(member.profile.classic->protocols);
  return members_.take(member);
}

/// Adds `fresh` to the group. If `known` is not null, `fresh` replaces that member and inherits its
/// partitions.
Outcome<ConsumerMember*> ConsumerGroup::enrol(GroupContext& context, ConsumerMember fresh,
                                              Subscription subscription, ConsumerMember* known) {
  if (known == nullptr && std::ssize(members_) >= context.config.group_consumer_max_size) {
    return ApiError(ErrorCode::group_max_size_reached,
                    "the group has group.consumer.max.size members");
  }
  const bool same_id = known != nullptr && known->id == fresh.id;
  if (same_id && known->profile == fresh.profile && known->subscription->first == subscription)
    return known;

  TRY(check_records(context, fresh, subscription, known));
  TRY(context.grow(known == nullptr ? 0 : bare_member_bytes + member_bytes(context, *known),
                   bare_member_bytes + member_bytes(context, fresh) +
                       subscriptions_.bytes_to_add(context, subscription)));

  if (known != nullptr && !same_id) erase_records(context, *known);
  ConsumerMember before = known == nullptr ? ConsumerMember() : take(context, *known);
  fresh.target = std::move(before.target);
  fresh.holding = std::move(before.holding);
  fresh.remind_at = before.remind_at;
  // A member that leaves the classic protocol need not send a JoinGroup or a SyncGroup.
  if (fresh.profile.classic || !fresh.holding.revoking.empty())
    fresh.must_act_by = before.must_act_by;

  ConsumerMember& member = add(context, std::move(fresh), std::move(subscription));
  context.write(RecordType::member, member.id, member.value());
  if (!same_id) {
    context.write(RecordType::target, member.id, TargetValue{by_topic<TopicShare>(member.target)});
    context.write(RecordType::current, member.id, member.holding.value());
  }

  bool has_new_subscription = member.subscription != before.subscription;
  // Known bug: the epoch is left to the first match of a new pattern.
  if (bug(bugs::kafka_21409) && known != nullptr &&
      member.subscription->first.topics == before.subscription->first.topics &&
      subscriptions_.awaits_match(member.subscription->first))
    has_new_subscription = false;
  if (bug(bugs::assignor_change_waits)) before.profile.assignor = member.profile.assignor;
  if (has_new_subscription || member.profile.assignor != before.profile.assignor)
    raise_epoch(context);
  if (before.subscription != nullptr) subscriptions_.remove(context, before.subscription);
  return &member;
}

/// Limits the size of the records, because a heartbeat that changes one field writes the member's
/// whole record again, and may also change the target of every member.
Outcome<> ConsumerGroup::check_records(GroupContext& context, const ConsumerMember& fresh,
                                       const Subscription& subscription,
                                       const ConsumerMember* known) const {
  TRY(context.check_write(member_bytes(context, fresh) + record_bytes(subscription.topics) +
                              subscription.pattern.size(),
                          "the member's record"));
  const std::size_t replaced = known == nullptr ? 0 : key_bytes(context, *known);
  if (key_bytes(context, fresh) <= replaced) return {};
  // The keys may use half of the size limit. The other half is for the partitions.
  return context.check_write(2 * (key_bytes_ - replaced + key_bytes(context, fresh)),
                             "the targets of all members");
}

void ConsumerGroup::remove(GroupContext& context, ConsumerMember& member) {
  erase_records(context, member);
  set_target(member, {});
  hold(member, {});
  subscriptions_.remove(context, take(context, member).subscription);
  raise_epoch(context);
}

void ConsumerGroup::erase_records(GroupContext& context, const ConsumerMember& member) {
  for (const RecordType type : {RecordType::current, RecordType::target, RecordType::member})
    context.erase(type, member.id);
}

void ConsumerGroup::renew(GroupContext& context, ConsumerMember& member) {
  const std::optional<ClassicTerms>& classic = member.profile.classic;
  member.expires = context.timer(
      classic ? classic->session_timeout_ms
              : effective_group_config(context.config, context.step.image, context.group_id)
                    .session_timeout_ms);
}

void ConsumerGroup::hold(ConsumerMember& member, Holding holding) {
  ownership_.remove(member.holding);
  member.holding = std::move(holding);
  ownership_.add(member.holding);
}

/// Returns whether the member's epoch, state or partitions have changed.
bool ConsumerGroup::reconcile(GroupContext& context, ConsumerMember& member,
                              std::int32_t known_epoch, const std::optional<Partitions>& reported) {
  // The target may be older than the subscription, and a member that is revoking takes no new
  // target. It must lose the topics that it has left all the same (KAFKA-19431).
  const bool may_have_left = group_.epoch != target_epoch_ || !member.holding.revoking.empty();
  const auto has_left = [&](const TopicIdPartition& partition) {
    const metadata::TopicImage* topic = context.step.image.topic(partition.topic_id);
    return topic != nullptr && subscriptions_.excludes(member.subscription->first, topic->name);
  };
  std::optional<Holding> next =
      may_have_left ? ownership_.next_without(has_left, member.holding, member.target,
                                              target_epoch_, reported)
                    : ownership_.next(member.holding, member.target, target_epoch_, reported);
  if (!next) return false;
  next->previous_epoch = known_epoch;
  member.must_act_by =
      next->revoking.empty() ? no_deadline : context.timer(member.profile.rebalance_timeout_ms);
  hold(member, std::move(*next));
  context.write(RecordType::current, member.id, member.holding.value());
  return true;
}

Outcome<> ConsumerGroup::leave(GroupContext& context, const std::string& member_id,
                               const InstanceId& instance_id) {
  remove(context, *TRY(members_.identify_leaver(member_id, instance_id)));
  return {};
}

// An offset commit may be in flight while a heartbeat raises the member's epoch. The group accepts
// the old epoch if the member has owned all committed partitions since that epoch (KIP-1251).
Outcome<> ConsumerGroup::check_commit(const Claim& claim, const Partitions& partitions,
                                      bool transactional, bool knows_epochs) {
  const ConsumerMember& member = *TRY(members_.identify(claim.member_id, std::nullopt));
  // Classic members and older transactional commits expect errors about generations, not about
  // member epochs.
  const bool as_generation = (transactional && !knows_epochs) || member.profile.classic;
  if (!as_generation && !knows_epochs) return ApiError(ErrorCode::unsupported_version);

  const auto owned_then = [&](const TopicIdPartition& partition) {
    const std::optional<std::int32_t> since = member.holding.owned_since(partition);
    return since && (*since == claim.generation || wrapping_precedes(*since, claim.generation));
  };
  if (claim.generation == member.holding.epoch) return {};
  if (claim.generation >= 0 && member.holding.epoch > 0 &&
      wrapping_precedes(claim.generation, member.holding.epoch) &&
      std::all_of(partitions.begin(), partitions.end(), owned_then))
    return {};
  return ApiError(as_generation ? ErrorCode::illegal_generation : ErrorCode::stale_member_epoch);
}

Outcome<> ConsumerGroup::check_fetch(const std::string& member_id, std::int32_t epoch) {
  const ConsumerMember& member = *TRY(members_.identify(member_id, std::nullopt));
  if (epoch == member.holding.epoch) return {};
  return ApiError(member.profile.classic ? ErrorCode::illegal_generation
                                         : ErrorCode::stale_member_epoch);
}

void ConsumerGroup::tick(GroupContext& context) {
  for (auto at = members_.begin(); at != members_.end();) {
    ConsumerMember& member = (at++)->second;
    if (!context.due(std::min(member.expires, member.must_act_by))) continue;
    context.note(Note::expelled, member.holding.epoch, member.id, member.profile.client_id);
    remove(context, member);
  }
}

void ConsumerGroup::dissolve(GroupContext& context) const {
  for (const auto& [id, member] : members_) erase_records(context, member);
  context.erase(RecordType::target_epoch);
  context.erase(RecordType::group_epoch);
}

std::vector<Record> ConsumerGroup::records(const std::string& group_id) const {
  std::vector<Record> records;
  const auto add_record = [&](RecordType type, const std::string& name, Value value) {
    records.push_back({{group_id, type, name}, std::move(value)});
  };
  add_record(RecordType::group_epoch, {}, group_);
  add_record(RecordType::target_epoch, {}, TargetEpochValue{target_epoch_});
  for (const auto& [id, member] : members_) {
    add_record(RecordType::member, id, member.value());
    add_record(RecordType::target, id, TargetValue{by_topic<TopicShare>(member.target)});
    add_record(RecordType::current, id, member.holding.value());
  }
  subscriptions_.add_records(group_id, records);
  return records;
}

std::size_t ConsumerGroup::bytes() const {
  return 512 + bare_member_bytes * members_.size() + member_bytes_ + subscriptions_.bytes() +
         partition_bytes * std::max(target_count_, ownership_.size());
}

std::string_view ConsumerGroup::state_name() const {
  if (members_.empty()) return "Empty";
  if (group_.epoch != target_epoch_) return "Assigning";
  for (const auto& [id, member] : members_) {
    if (member.holding.state != MemberState::stable || member.holding.epoch != target_epoch_)
      return "Reconciling";
  }
  return "Stable";
}

protocol::ConsumerGroupDescribeResponse::Assignment described_assignment(
    const metadata::ClusterImage& image, const Partitions& partitions) {
  auto topics = by_topic<protocol::ConsumerGroupDescribeResponse::TopicPartitions>(partitions);
  std::erase_if(topics, [&](const auto& topic) { return image.topic(topic.topic_id) == nullptr; });
  for (auto& topic : topics) topic.topic_name = image.topic(topic.topic_id)->name;
  return {std::move(topics)};
}

void ConsumerGroup::describe(const BrokerConfig& config, const metadata::ClusterImage& image,
                             protocol::ConsumerGroupDescribeResponse::Group& description) const {
  description.group_state = state_name();
  description.group_epoch = group_.epoch;
  description.assignment_epoch = target_epoch_;
  description.assignor_name = assignor(config);
  for (const auto& [id, member] : members_) {
    const Profile& profile = member.profile;
    const auto& [topics, pattern] = member.subscription->first;
    description.members.push_back(
        {id, member.instance_id, profile.rack_id, member.holding.epoch, profile.client_id,
         profile.client_host, topics, pattern,
         described_assignment(image, partitions_in(member.holding.assigned)),
         described_assignment(image, member.target),
         static_cast<std::int8_t>(profile.classic ? 0 : 1)});
  }
}

}  // namespace faultline::group
