#include <array>
#include <utility>

#include "base/check.h"
#include "broker/coordinator/group/classic_group.h"
#include "broker/coordinator/group/memory.h"
#include "broker/protocol/consumer_protocol.h"

namespace faultline::group {

std::size_t ClassicMember::bytes() const {
  return 256 + 2 * (bytes_of(id) + bytes_of(instance_id)) + client_id.size() + client_host.size() +
         bytes_of(terms.protocols) + assignment.size();
}

std::size_t ClassicMember::record_bytes() const {
  std::size_t offer_bytes = 0;
  for (const auto& [name, metadata] : terms.protocols)
    offer_bytes = std::max(offer_bytes, name.size() + metadata.size());
  return 24 + id.size() + (instance_id ? instance_id->size() : 0) + client_id.size() +
         client_host.size() + offer_bytes + assignment.size();
}

ClassicGroup::ClassicGroup(GroupContext& context, ClassicValue stored)
    : protocol_type_(stored.protocol_type),
      generation_(stored.generation),
      protocol_(stored.protocol.value_or("")),
      leader_(stored.leader.value_or("")),
      state_since_ms_(stored.state_since_ms),
      state_(stored.members.empty() ? State::empty : State::stable),
      stored_(std::move(stored)) {
  for (const ClassicMemberValue& value : stored_->members) {
    if (members_.find(value.member_id) != nullptr) continue;
    ClassicTerms terms{value.session_timeout_ms, {{protocol_, value.subscription}}};
    renew(context, add({value.member_id, value.instance_id, value.client_id, value.client_host,
                        value.rebalance_timeout_ms, std::move(terms), value.assignment}));
  }
  stored_bytes_ = member_bytes_;
  // A record with members but no leader was written during a rebalance (see store_member_id()).
  if (state_ == State::stable && !stored_->leader) prepare_rebalance(context);
}

Outcome<ClassicMember*> ClassicGroup::current_member(const Claim& claim) {
  ClassicMember* member = TRY(members_.identify(claim.member_id, claim.instance_id));
  if (claim.generation != generation_) return ApiError(ErrorCode::illegal_generation);
  return member;
}

Outcome<> ClassicGroup::heartbeat(GroupContext& context, const Claim& claim) {
  renew(context, *TRY(current_member(claim)));
  if (state_ == State::preparing) return ApiError(ErrorCode::rebalance_in_progress);
  return {};
}

Outcome<> ClassicGroup::leave(GroupContext& context, const std::string& member_id,
                              const InstanceId& instance_id) {
  remove(context, *TRY(members_.identify_leaver(member_id, instance_id)));
  return {};
}

Outcome<> ClassicGroup::check_commit(GroupContext& context, const Claim& claim,
                                     bool transactional) {
  ClassicMember* member = TRY(current_member(claim));
  if (transactional) return {};
  if (state_ == State::completing) return ApiError(ErrorCode::rebalance_in_progress);
  renew(context, *member);
  return {};
}

void ClassicGroup::tick(GroupContext& context) {
  const bool sync_is_over = state_ != State::preparing && context.due(phase_ends_);
  if (sync_is_over) phase_ends_ = no_deadline;
  for (auto at = members_.begin(); at != members_.end();) {
    ClassicMember& member = (at++)->second;
    if (context.due(member.expires) || (sync_is_over && !member.synced)) {
      context.note(Note::expelled, generation_, member.id, member.client_id);
      remove(context, member);
    }
  }
  advance(context);
}

void ClassicGroup::dissolve(GroupContext& context) {
  for (auto& [id, member] : members_) turn_away(context, member, ErrorCode::rebalance_in_progress);
  if (stored_) context.erase(RecordType::classic_group);
}

ClassicMember& ClassicGroup::add(ClassicMember member) {
  support_.add(member.terms.protocols);
  member_bytes_ += member.bytes();
  record_bytes_ += member.record_bytes();
  return members_.add(std::move(member));
}

ClassicMember ClassicGroup::take(ClassicMember& member) {
  ENSURE(member.joining == no_request);
  ENSURE(member.syncing == no_request);
  ENSURE(member_bytes_ >= member.bytes());
  ENSURE(record_bytes_ >= member.record_bytes());
  support_.remove(member.terms.protocols);
  member_bytes_ -= member.bytes();
  record_bytes_ -= member.record_bytes();
  return members_.take(member);
}

void ClassicGroup::remove(GroupContext& context, ClassicMember& member) {
  turn_away(context, member, ErrorCode::unknown_member_id);
  take(member);
  prepare_rebalance(context);
}

// A member cannot send heartbeats while it waits for a response, so its session timer restarts when
// it gets the response.
void ClassicGroup::renew(GroupContext& context, ClassicMember& member) {
  if (member.joining == no_request && member.syncing == no_request)
    member.expires = context.timer(member.terms.session_timeout_ms);
}

/// Fails the member's pending JoinGroup or SyncGroup request, if any, with the error `why`.
void ClassicGroup::turn_away(GroupContext& context, ClassicMember& member, ErrorCode why) {
  if (member.joining == no_request && member.syncing == no_request) return;
  if (member.joining != no_request) --joined_count_;
  context.deferred.give(context.step, std::exchange(member.joining, no_request),
                        join_error_response(why, member.id));
  context.deferred.give(context.step, std::exchange(member.syncing, no_request),
                        error_response<protocol::SyncGroupResponse>(why));
  renew(context, member);
}

void ClassicGroup::enter(GroupContext& context, State state) {
  state_ = state;
  state_since_ms_ = context.step.wall_ms;
}

ClassicValue ClassicGroup::snapshot() const {
  if (members_.empty())
    return {protocol_type_, generation_, std::nullopt, std::nullopt, state_since_ms_, {}};
  ClassicValue value{protocol_type_, generation_, protocol_, leader_, state_since_ms_, {}};
  for (const auto& [id, member] : members_) {
    value.members.push_back({id, member.instance_id, member.client_id, member.client_host,
                             member.rebalance_timeout_ms, member.terms.session_timeout_ms,
                             find_protocol(member.terms.protocols, protocol_)->metadata,
                             member.assignment});
  }
  return value;
}

void ClassicGroup::store(GroupContext& context) {
  ENSURE(state_ == State::empty || state_ == State::stable);
  stored_ = snapshot();
  stored_bytes_ = member_bytes_;
  context.write(RecordType::classic_group, {}, *stored_);
}

std::optional<ClassicValue> ClassicGroup::durable() const {
  if (unused() || state_ == State::preparing || state_ == State::completing) return stored_;
  return snapshot();
}

std::size_t ClassicGroup::bytes() const {
  return 640 + 2 * protocol_type_.size() + member_bytes_ + std::max(member_bytes_, stored_bytes_);
}

std::string_view ClassicGroup::state_name() const {
  constexpr std::array names{"Empty", "PreparingRebalance", "CompletingRebalance", "Stable"};
  return names[static_cast<std::size_t>(state_)];
}

std::optional<std::set<std::string>> ClassicGroup::subscribed_topics() const {
  std::set<std::string> topics;
  std::size_t names = 0;
  for (const auto& [id, member] : members_) {
    if (protocol_type_ != protocol::consumer_protocol_type) return std::nullopt;
    const auto subscription =
        protocol::decode_subscription(member.terms.protocols.front().metadata);
    constexpr std::size_t topics_max = 100'000;
    if (!subscription || topics.size() > topics_max || names > topic_names_max) return std::nullopt;
    names += subscription->topics.size() + subscription->owned_partitions.size();
    topics.insert(subscription->topics.begin(), subscription->topics.end());
  }
  return topics;
}

void ClassicGroup::describe(protocol::DescribeGroupsResponse::Group& description) const {
  if (state_ == State::stable) description.protocol_data = protocol_;
  for (const auto& [id, member] : members_) {
    description.members.push_back(
        {id, member.instance_id, member.client_id, member.client_host, {}, member.assignment});
    if (state_ != State::stable) continue;
    description.members.back().member_metadata =
        find_protocol(member.terms.protocols, protocol_)->metadata;
  }
}

}  // namespace faultline::group
