#include <array>
#include <utility>

#include "broker/coordinator/group/classic_group.h"
#include "broker/coordinator/group/memory.h"
#include "broker/protocol/consumer_protocol.h"

namespace faultline::group {

std::size_t ClassicMember::bytes() const {
  return 256 + 2 * (bytes_of(id) + bytes_of(instance_id)) + client_id.size() + client_host.size() + bytes_of(terms.protocols) +
         assignment.size();
}

std::size_t ClassicMember::record_bytes() const {
  std::size_t offer_bytes = 0;
  for (const auto& [name, metadata] : terms.protocols) offer_bytes = std::max(offer_bytes, name.size() + metadata.size());
  return 24 + id.size() + (instance_id ? instance_id->size() : 0) + client_id.size() + client_host.size() + offer_bytes +
         assignment.size();
}

ClassicGroup::ClassicGroup(Turn& turn, ClassicValue stored)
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
    renew(turn, add({value.member_id, value.instance_id, value.client_id, value.client_host, value.rebalance_timeout_ms,
                     std::move(terms), value.assignment}));
  }
  stored_bytes_ = member_bytes_;
  if (state_ == State::stable && !stored_->leader) prepare_rebalance(turn);
}

Outcome<ClassicMember*> ClassicGroup::current_member(const Claim& claim) {
  ClassicMember* member = TRY(members_.identify(claim.member_id, claim.instance_id));
  if (claim.generation != generation_) return Refusal(ErrorCode::illegal_generation);
  return member;
}

Outcome<> ClassicGroup::heartbeat(Turn& turn, const Claim& claim) {
  renew(turn, *TRY(current_member(claim)));
  if (state_ == State::preparing) return Refusal(ErrorCode::rebalance_in_progress);
  return {};
}

Outcome<> ClassicGroup::leave(Turn& turn, const std::string& member_id, const InstanceId& instance_id) {
  remove(turn, *TRY(members_.identify_leaver(member_id, instance_id)));
  return {};
}

Outcome<> ClassicGroup::check_commit(Turn& turn, const Claim& claim, bool transactional) {
  ClassicMember* member = TRY(current_member(claim));
  if (transactional) return {};
  if (state_ == State::completing) return Refusal(ErrorCode::rebalance_in_progress);
  renew(turn, *member);
  return {};
}

void ClassicGroup::tick(Turn& turn) {
  const bool sync_is_over = state_ != State::preparing && turn.due(phase_ends_);
  if (sync_is_over) phase_ends_ = no_deadline;
  for (auto at = members_.begin(); at != members_.end();) {
    ClassicMember& member = (at++)->second;
    if (turn.due(member.expires) || (sync_is_over && !member.synced)) {
      turn.note(Note::expelled, generation_, member.id);
      remove(turn, member);
    }
  }
  advance(turn);
}

void ClassicGroup::dissolve(Turn& turn) {
  for (auto& [id, member] : members_) turn_away(turn, member, ErrorCode::rebalance_in_progress);
  if (stored_) turn.erase(RecordType::classic_group);
}

ClassicMember& ClassicGroup::add(ClassicMember member) {
  support_.add(member.terms.protocols);
  member_bytes_ += member.bytes();
  record_bytes_ += member.record_bytes();
  return members_.add(std::move(member));
}

ClassicMember ClassicGroup::take(ClassicMember& member) {
  support_.remove(member.terms.protocols);
  member_bytes_ -= member.bytes();
  record_bytes_ -= member.record_bytes();
  return members_.take(member);
}

void ClassicGroup::remove(Turn& turn, ClassicMember& member) {
  turn_away(turn, member, ErrorCode::unknown_member_id);
  take(member);
  prepare_rebalance(turn);
}

// A member cannot send heartbeats while it waits for a response, so its session timer restarts when it gets the response.
void ClassicGroup::renew(Turn& turn, ClassicMember& member) {
  if (member.joining == no_ticket && member.syncing == no_ticket) member.expires = turn.timer(member.terms.session_timeout_ms);
}

void ClassicGroup::turn_away(Turn& turn, ClassicMember& member, ErrorCode why) {
  if (member.joining == no_ticket && member.syncing == no_ticket) return;
  if (member.joining != no_ticket) --joined_count_;
  turn.held.give(turn.step, std::exchange(member.joining, no_ticket), refused_join(why, member.id));
  turn.held.give(turn.step, std::exchange(member.syncing, no_ticket), refused<protocol::SyncGroupResponse>(why));
  renew(turn, member);
}

void ClassicGroup::enter(Turn& turn, State state) {
  state_ = state;
  state_since_ms_ = turn.step.wall_ms;
}

ClassicValue ClassicGroup::snapshot() const {
  if (members_.empty()) return {protocol_type_, generation_, std::nullopt, std::nullopt, state_since_ms_, {}};
  ClassicValue value{protocol_type_, generation_, protocol_, leader_, state_since_ms_, {}};
  for (const auto& [id, member] : members_) {
    value.members.push_back({id, member.instance_id, member.client_id, member.client_host, member.rebalance_timeout_ms,
                             member.terms.session_timeout_ms, find_protocol(member.terms.protocols, protocol_)->metadata,
                             member.assignment});
  }
  return value;
}

void ClassicGroup::store(Turn& turn) {
  stored_ = snapshot();
  stored_bytes_ = member_bytes_;
  turn.write(RecordType::classic_group, {}, *stored_);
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
    const auto subscription = protocol::decode_subscription(member.terms.protocols.front().metadata);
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
    description.members.push_back({id, member.instance_id, member.client_id, member.client_host, {}, member.assignment});
    if (state_ != State::stable) continue;
    description.members.back().member_metadata = find_protocol(member.terms.protocols, protocol_)->metadata;
  }
}

}  // namespace faultline::group
