#include "broker/coordinator/group/share/share_group.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/text.h"
#include "broker/catalog/probes.h"
#include "broker/config/group_config.h"
#include "broker/coordinator/group/consumer_group.h"
#include "broker/coordinator/group/memory.h"

namespace faultline::group {
namespace {

using protocol::ShareGroupHeartbeatRequest;
using protocol::ShareGroupHeartbeatResponse;

/// The group id counts three times, because it is in the keys of three records.
std::size_t share_member_bytes(const GroupContext& context, const ShareMemberValue& profile) {
  return 640 + 3 * context.group_id.size() + bytes_of(profile.rack_id) + profile.client_id.size() +
         profile.client_host.size();
}

/// Returns the heartbeat interval in milliseconds.
std::int32_t renew_share_member(GroupContext& context, ShareMember& member) {
  const GroupConfig config =
      effective_group_config(context.config, context.step.image, context.group_id);
  member.expires = context.timer(config.share_session_timeout_ms);
  return config.share_heartbeat_interval_ms;
}

}  // namespace

Outcome<> check_heartbeat(const ShareGroupHeartbeatRequest& request) {
  constexpr std::size_t member_id_bytes_max = 36;
  const auto fits = [](const std::string& text, std::size_t bytes_max) {
    return !without_blanks(text).empty() && text.size() <= bytes_max;
  };
  const auto invalid = [](const char* why) { return ApiError(ErrorCode::invalid_request, why); };

  if (!fits(request.group_id, name_bytes_max)) return invalid("the group id is empty or too long");
  if (!fits(request.member_id, member_id_bytes_max))
    return invalid("the member id must have 1 to 36 bytes");
  if (request.rack_id && !fits(*request.rack_id, name_bytes_max))
    return invalid("the rack is empty or too long");
  if (request.member_epoch < leaving_epoch) return invalid("the member epoch is below -1");
  const auto& topics = request.subscribed_topic_names;
  if (request.member_epoch == joining_epoch && (!topics || topics->empty()))
    return invalid("a member that joins must give topics");
  return {};
}

ShareMemberValue ShareMember::value() const {
  return {profile.rack_id, profile.client_id, profile.client_host, subscription->first.topics};
}

ShareCurrentValue ShareMember::current() const {
  return {epoch, previous_epoch, MemberState::stable, by_topic<TopicShare>(assigned)};
}

bool ShareGroup::restore(GroupContext& context, const Key& key, Value value) {
  if (const auto* group = std::get_if<ShareEpochValue>(&value)) {
    group_ = *group;
  } else if (const auto* target_epoch = std::get_if<TargetEpochValue>(&value)) {
    target_epoch_ = target_epoch->epoch;
  } else if (auto* state = std::get_if<ShareStateValue>(&value)) {
    return states_.restore(context, key, std::move(*state));
  } else if (auto* stored = std::get_if<ShareMemberValue>(&value)) {
    renew_share_member(context, put(context, key.name, std::move(*stored)));
  } else if (const auto member = members_.find(key.name); member == members_.end()) {
    return false;
  } else if (const auto* target = std::get_if<TargetValue>(&value)) {
    set_target(member->second, partitions_in(target->topics));
  } else {
    const auto& current = std::get<ShareCurrentValue>(value);
    member->second.epoch = current.epoch;
    member->second.previous_epoch = current.previous_epoch;
    set_assigned(member->second, partitions_in(current.assigned));
  }
  return true;
}

void ShareGroup::write_epochs(GroupContext& context) const {
  context.write(RecordType::share_epoch, {}, group_);
  context.write(RecordType::share_target_epoch, {}, TargetEpochValue{target_epoch_});
}

Outcome<ShareGroupHeartbeatResponse> ShareGroup::heartbeat(
    GroupContext& context, const ShareGroupHeartbeatRequest& request, const Client& client) {
  const std::int32_t epoch = request.member_epoch;
  const auto found = members_.find(request.member_id);
  ShareMember* member = found == members_.end() ? nullptr : &found->second;
  if (member == nullptr && epoch != joining_epoch)
    return ApiError(ErrorCode::unknown_member_id, "the group has no such member");
  if (epoch == leaving_epoch) {
    remove(context, found);
    return ShareGroupHeartbeatResponse{.member_id = request.member_id, .member_epoch = epoch};
  }
  // A member that has lost a response still sends its previous epoch.
  if (epoch != joining_epoch && epoch != member->epoch && epoch != member->previous_epoch) {
    return ApiError(ErrorCode::fenced_member_epoch,
                    "the member has epoch " + std::to_string(member->epoch) + ": join again");
  }

  const std::int32_t epoch_before = group_.epoch;
  if (request.subscribed_topic_names || request.rack_id)
    member = TRY(enrol(context, request, client, member));
  ENSURE(member != nullptr);
  // If the targets exceed a limit, a member whose subscription is new counts as the cause.
  const bool has_news = group_.epoch != epoch_before;
  if (const Outcome<> updated = update_target(context); !updated && has_news) {
    remove(context, members_.find(request.member_id));
    return updated.error();
  }

  const bool has_missed_response = epoch != member->epoch;
  const bool has_moved = take_target(context, request.member_id, *member);
  ShareGroupHeartbeatResponse response{.member_id = request.member_id,
                                       .member_epoch = member->epoch};
  response.heartbeat_interval_ms = renew_share_member(context, *member);
  if (has_moved || has_missed_response || request.subscribed_topic_names) {
    response.assignment = {
        by_topic<protocol::ConsumerGroupHeartbeatResponse::TopicPartitions>(member->assigned)};
  }
  return response;
}

/// Applies the request to a new or `known` member. Fields that it omits keep their values.
Outcome<ShareMember*> ShareGroup::enrol(GroupContext& context,
                                        const ShareGroupHeartbeatRequest& request,
                                        const Client& client, ShareMember* known) {
  if (known == nullptr && std::ssize(members_) >= context.config.group_share_max_size)
    return ApiError(ErrorCode::group_max_size_reached,
                    "the group has group.share.max.size members");
  const ShareMemberValue before = known == nullptr ? ShareMemberValue() : known->value();
  const Subscription subscription =
      Subscription::of(request.subscribed_topic_names.value_or(before.topics), {});
  const ShareMemberValue value{request.rack_id ? request.rack_id : before.rack_id,
                               std::string(client.id), client.host(), subscription.topics};
  if (value == before) return known;

  const std::size_t bytes = share_member_bytes(context, value);
  TRY(context.check_write(bytes + record_bytes(value.topics), "the member's record"));
  TRY(context.grow(known == nullptr ? 0 : share_member_bytes(context, before),
                   bytes + subscriptions_.bytes_to_add(context, subscription)));
  // A member whose topics do not fit is refused now, because the next assignment may come later.
  std::vector<Uuid> new_topics;
  for (const std::string& name : value.topics) {
    const metadata::TopicImage* topic = context.step.image.topic(name);
    if (topic != nullptr && states_.find({topic->id, 0}) == nullptr)
      new_topics.push_back(topic->id);
  }
  TRY(states_.initialise(context, new_topics, /*are_subscribed=*/false));

  ShareMember& member = put(context, request.member_id, value);
  context.write(RecordType::share_member, request.member_id, value);
  if (known == nullptr) context.write(RecordType::share_target, request.member_id, TargetValue());
  if (value.topics != before.topics) raise_epoch(context);
  return &member;
}

/// Adds a member, or replaces its profile and subscription.
ShareMember& ShareGroup::put(GroupContext& context, const std::string& id, ShareMemberValue value) {
  ShareMember& member = members_[id];
  if (member.subscription != nullptr) {
    member_bytes_ -= share_member_bytes(context, member.profile);
    subscriptions_.remove(context, member.subscription);
  }
  member.subscription =
      subscriptions_.add(context, Subscription::of(std::exchange(value.topics, {}), {}));
  member.profile = std::move(value);
  member_bytes_ += share_member_bytes(context, member.profile);
  return member;
}

void ShareGroup::remove(GroupContext& context, Members::iterator at) {
  auto& [id, member] = *at;
  for (const RecordType type :
       {RecordType::share_current, RecordType::share_target, RecordType::share_member})
    context.erase(type, id);
  set_target(member, {});
  set_assigned(member, {});
  member_bytes_ -= share_member_bytes(context, member.profile);
  subscriptions_.remove(context, member.subscription);
  members_.erase(at);
  if (members_.empty()) ENSURE(description_bytes() == bare_bytes);
  raise_epoch(context);
}

void ShareGroup::set_target(ShareMember& member, Partitions target) {
  target_count_ = target_count_ - member.target.size() + target.size();
  member.target = std::move(target);
}

void ShareGroup::set_assigned(ShareMember& member, Partitions assigned) {
  assigned_count_ = assigned_count_ - member.assigned.size() + assigned.size();
  member.assigned = std::move(assigned);
}

void ShareGroup::tick(GroupContext& context) {
  for (auto next = members_.begin(); next != members_.end();) {
    const auto at = next++;
    if (!context.due(at->second.expires)) continue;
    reachable(probes::share_member_expired);
    context.note(Note::expelled, at->second.epoch, at->first, at->second.profile.client_id);
    remove(context, at);
  }
}

void ShareGroup::dissolve(GroupContext& context) {
  ENSURE(members_.empty());
  states_.erase_all(context);
  context.erase(RecordType::share_target_epoch);
  context.erase(RecordType::share_epoch);
}

void ShareGroup::describe(const metadata::ClusterImage& image,
                          protocol::ShareGroupDescribeResponse::Group& description) const {
  description.group_state = state_name();
  description.group_epoch = group_.epoch;
  description.assignment_epoch = target_epoch_;
  description.assignor_name = share_assignor_name;
  for (const auto& [id, member] : members_) {
    description.members.push_back({id, member.profile.rack_id, member.epoch,
                                   member.profile.client_id, member.profile.client_host,
                                   member.subscription->first.topics,
                                   described_assignment(image, member.assigned)});
  }
}

std::vector<Record> ShareGroup::records(const std::string& group_id) const {
  std::vector<Record> records;
  const auto add_record = [&](RecordType type, const std::string& name, Value value) {
    records.push_back({{group_id, type, name}, std::move(value)});
  };
  add_record(RecordType::share_epoch, {}, group_);
  add_record(RecordType::share_target_epoch, {}, TargetEpochValue{target_epoch_});
  for (const auto& [id, member] : members_) {
    add_record(RecordType::share_member, id, member.value());
    add_record(RecordType::share_target, id, TargetValue{by_topic<TopicShare>(member.target)});
    add_record(RecordType::share_current, id, member.current());
  }
  states_.add_records(group_id, records);
  return records;
}

std::size_t ShareGroup::description_bytes() const {
  return bytes() - states_.bytes() + subscriptions_.repeated_bytes();
}

std::size_t ShareGroup::bytes() const {
  return bare_bytes + member_bytes_ + subscriptions_.bytes() + states_.bytes() +
         slot_bytes * std::max(target_count_, assigned_count_);
}

}  // namespace faultline::group
