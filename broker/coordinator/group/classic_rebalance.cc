// The two rounds of a classic rebalance: JoinGroup and SyncGroup.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/check.h"
#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"
#include "broker/coordinator/group/classic_group.h"
#include "broker/protocol/consumer_protocol.h"

namespace faultline::group {
namespace {

/// A new member has no session timer yet. Without this timeout, it would stay for the whole
/// rebalance after its client has gone.
constexpr std::int64_t first_join_timeout_ms = 300'000;

std::set<std::string> topics_in(const Protocol& offer) {
  const auto subscription = protocol::decode_subscription(offer.metadata);
  if (!subscription) return {};
  return {subscription->topics.begin(), subscription->topics.end()};
}

}  // namespace

Outcome<> ClassicGroup::join(GroupContext& context, const Join& join) {
  const protocol::JoinGroupRequest& request = join.request;
  ClassicMember* known = request.group_instance_id
                             ? members_.find_instance(request.group_instance_id)
                             : members_.find(request.member_id);
  if (known == nullptr && std::ssize(members_) >= context.config.group_max_size) {
    context.promised.remove(request.member_id);
    advance(context);
    return ApiError(ErrorCode::group_max_size_reached);
  }

  const bool has_other_type = !members_.empty() && request.protocol_type != protocol_type_;
  const std::vector<Protocol>* replaced = known == nullptr ? nullptr : &known->terms.protocols;
  if (has_other_type || support_.first_common(join.protocols, replaced) == nullptr) {
    return ApiError(ErrorCode::inconsistent_group_protocol);
  }

  if (PromisedIds::needed_by(join)) return context.promised.promise(context, join);
  if (request.member_id.empty() || context.promised.expects(join))
    return admit(context, join, known);

  TRY(members_.identify(request.member_id, request.group_instance_id));
  // The leader joins a stable group when it wants to compute a new assignment. If another member
  // joins with unchanged protocols, it has only lost the previous response, so no rebalance is
  // needed.
  const bool rebalances =
      state_ == State::preparing || (state_ == State::stable && known->id == leader_);
  if (rebalances || known->terms.protocols != join.protocols) return admit(context, join, known);
  renew(context, *known);
  context.deferred.give(context.step, join.request_id, join_response(*known, leader_));
  return {};
}

/// Adds the sender of `join` to the group. If `known` is not null, the sender replaces that member.
Outcome<> ClassicGroup::admit(GroupContext& context, const Join& join, ClassicMember* known) {
  const protocol::JoinGroupRequest& request = join.request;
  const bool gets_id = request.member_id.empty();
  ClassicMember fresh{join.member_id(context),
                      known == nullptr ? request.group_instance_id : known->instance_id,
                      std::string(join.client.id),
                      join.client.host(),
                      join.rebalance_timeout_ms,
                      {request.session_timeout_ms, join.protocols},
                      known == nullptr ? Blob() : known->assignment};
  TRY(check_record(context, known == nullptr ? 0 : known->record_bytes(), fresh.record_bytes()));
  TRY(context.grow(2 * (protocol_type_.size() + (known == nullptr ? 0 : known->bytes())),
                   2 * (request.protocol_type.size() + fresh.bytes())));
  context.promised.remove(fresh.id);
  protocol_type_ = request.protocol_type;

  const bool is_new = known == nullptr;
  const bool skips_rebalance = !is_new && gets_id && can_return_quietly(*known, join);
  const std::string leader_before = leader_;
  if (!is_new) {
    turn_away(context, *known,
              gets_id ? ErrorCode::fenced_instance_id : ErrorCode::rebalance_in_progress);
    if (take(*known).id == leader_) leader_ = fresh.id;
  }
  ClassicMember& member = add(std::move(fresh));

  if (skips_rebalance && elect_protocol() == protocol_) {
    if (state_ == State::stable) store(context);
    renew(context, member);
    // Before version 9 the response cannot tell the leader to skip the assignment, so it names the
    // previous leader id instead.
    protocol::JoinGroupResponse response =
        join_response(member, join.client.version >= 9 ? leader_ : leader_before);
    response.skip_assignment = response.leader == member.id;
    context.deferred.give(context.step, join.request_id, std::move(response));
    return {};
  }

  if (gets_id && member.instance_id) store_member_id(context, member);
  if (state_ == State::empty || (is_new && gathers_until_))
    gathers_until_ = context.timer(context.config.group_initial_rebalance_delay_ms);
  prepare_rebalance(context);
  member.joining = join.request_id;
  ++joined_count_;
  if (is_new) member.expires = context.timer(first_join_timeout_ms);
  advance(context);
  return {};
}

/// Limits the size of the group's record, because each restart of a static member writes the whole
/// record again. A group that was already above the limit when it was loaded keeps working, but
/// cannot grow.
Outcome<> ClassicGroup::check_record(GroupContext& context, std::size_t removed,
                                     std::size_t added) const {
  if (added <= removed) return {};
  return context.check_write(context.group_id.size() + record_bytes_ - removed + added,
                             "the group's record");
}

/// Returns whether a restarted static member can keep its assignment without a rebalance.
bool ClassicGroup::can_return_quietly(const ClassicMember& known, const Join& join) const {
  if (state_ == State::completing) reachable(probes::static_return_amid_sync);
  // Known bug: the leader's in-flight assignment still refers to the old member id.
  if (bug(bugs::kafka_9801) && state_ == State::completing) return true;
  if (state_ != State::stable) return false;
  if (bug(bugs::returning_topics_ignored)) return true;
  return protocol_type_ != protocol::consumer_protocol_type ||
         topics_in(known.terms.protocols.front()) == topics_in(join.protocols.front());
}

// A coordinator that takes over during the rebalance must know the new member id of the instance.
// Otherwise it would respond with FENCED_INSTANCE_ID, which is fatal for clients.
void ClassicGroup::store_member_id(GroupContext& context, const ClassicMember& member) {
  if (!stored_) return;
  for (ClassicMemberValue& value : stored_->members) {
    if (value.instance_id != member.instance_id) continue;
    value.member_id = member.id;
    stored_->leader.reset();
    return context.write(RecordType::classic_group, {}, *stored_);
  }
}

void ClassicGroup::prepare_rebalance(GroupContext& context) {
  if (state_ == State::preparing) return;
  for (auto& [id, member] : members_) turn_away(context, member, ErrorCode::rebalance_in_progress);
  enter(context, State::preparing);
  phase_ends_ = context.timer(rebalance_timeout_ms());
}

void ClassicGroup::advance(GroupContext& context) {
  if (state_ != State::preparing) return;
  if (gathers_until_ && context.due(*gathers_until_)) gathers_until_.reset();
  if (context.due(phase_ends_)) {
    // A static member stays in the group until its session expires.
    for (auto at = members_.begin(); at != members_.end();) {
      ClassicMember& member = (at++)->second;
      if (member.joining != no_request || member.instance_id) continue;
      context.note(Note::expelled, generation_, member.id, member.client_id);
      take(member);
    }
    if (joined_count_ > 0 || members_.empty()) return complete_join(context);
    constexpr std::int32_t wait_ms_min = 1000;
    phase_ends_ = context.timer(std::max(rebalance_timeout_ms(), wait_ms_min));
  } else {
    const bool all_joined =
        !gathers_until_ && joined_count_ == members_.size() && context.promised.empty();
    if (members_.empty() || all_joined) complete_join(context);
  }
}

void ClassicGroup::complete_join(GroupContext& context) {
  ENSURE(state_ == State::preparing);
  generation_ = next_epoch(generation_);
  gathers_until_.reset();
  if (members_.empty()) {
    enter(context, State::empty);
    phase_ends_ = no_deadline;
    return store(context);
  }

  enter(context, State::completing);
  phase_ends_ = context.timer(rebalance_timeout_ms());
  protocol_ = elect_protocol();
  leader_ = elect_leader();

  joined_count_ = 0;
  for (auto& [id, member] : members_) {
    member.synced = member.joining == no_request;
    if (member.synced) continue;
    context.deferred.give(context.step, std::exchange(member.joining, no_request),
                          join_response(member, leader_));
    renew(context, member);
  }
}

/// Returns the current leader if it has joined again, and otherwise the member that joined first.
std::string ClassicGroup::elect_leader() const {
  const ClassicMember* first = nullptr;
  for (const auto& [id, member] : members_) {
    if (member.joining == no_request) continue;
    if (id == leader_) return id;
    if (first == nullptr || member.joining < first->joining) first = &member;
  }
  ENSURE(first != nullptr);
  return first->id;
}

/// Each member votes for the first of its protocols that all members support.
std::string ClassicGroup::elect_protocol() const {
  std::map<std::string_view, std::size_t> votes;
  for (const auto& [id, member] : members_)
    ++votes[support_.first_common(member.terms.protocols)->name];
  return std::string(std::max_element(votes.begin(), votes.end(), [](auto a, auto b) {
                       return a.second < b.second;
                     })->first);
}

std::int32_t ClassicGroup::rebalance_timeout_ms() const {
  std::int32_t longest = 0;
  for (const auto& [id, member] : members_)
    longest = std::max(longest, member.rebalance_timeout_ms);
  return longest;
}

protocol::JoinGroupResponse ClassicGroup::join_response(const ClassicMember& member,
                                                        const std::string& leader) const {
  protocol::JoinGroupResponse response{.generation_id = generation_,
                                       .protocol_type = protocol_type_,
                                       .protocol_name = protocol_,
                                       .leader = leader,
                                       .member_id = member.id,
                                       .members = {}};
  if (member.id != leader) return response;
  for (const auto& [id, other] : members_) {
    response.members.push_back(
        {id, other.instance_id, find_protocol(other.terms.protocols, protocol_)->metadata});
  }
  return response;
}

Outcome<> ClassicGroup::sync(GroupContext& context, const protocol::SyncGroupRequest& request,
                             RequestId request_id) {
  ClassicMember& member =
      *TRY(current_member({request.member_id, request.group_instance_id, request.generation_id}));
  if (request.protocol_type.value_or(protocol_type_) != protocol_type_)
    return ApiError(ErrorCode::inconsistent_group_protocol);
  if (state_ == State::preparing) return ApiError(ErrorCode::rebalance_in_progress);
  if (request.protocol_name.value_or(protocol_) != protocol_)
    return ApiError(ErrorCode::inconsistent_group_protocol);

  if (state_ == State::completing && member.id == leader_) TRY(complete_sync(context, request));
  turn_away(context, member, ErrorCode::rebalance_in_progress);
  member.synced = true;
  member.syncing = request_id;
  member.expires = no_deadline;
  if (state_ == State::stable) respond_to_sync(context, member);
  return {};
}

Outcome<> ClassicGroup::complete_sync(GroupContext& context,
                                      const protocol::SyncGroupRequest& request) {
  ENSURE(state_ == State::completing);
  ENSURE(request.generation_id == generation_);
  ENSURE(request.member_id == leader_);
  std::map<std::string_view, const Blob*> assignments;
  for (const auto& [id, assignment] : request.assignments) assignments[id] = &assignment;
  std::size_t removed = 0;
  std::size_t added = 0;
  for (const auto& [id, member] : members_) {
    removed += member.assignment.size();
    if (const Blob* assignment = assignments[id]) added += assignment->size();
  }

  Outcome<> grown = check_record(context, removed, added);
  if (grown) grown = context.grow(2 * removed, 2 * added);
  if (!grown) {
    prepare_rebalance(context);
    return grown;
  }

  member_bytes_ = member_bytes_ - removed + added;
  record_bytes_ = record_bytes_ - removed + added;
  for (auto& [id, member] : members_) {
    const Blob* assignment = assignments[id];
    member.assignment = assignment == nullptr ? Blob() : Blob(*assignment);
    if (member.syncing != no_request) respond_to_sync(context, member);
  }

  enter(context, State::stable);
  context.note(Note::rebalanced, generation_, protocol_);
  store(context);
  return {};
}

void ClassicGroup::respond_to_sync(GroupContext& context, ClassicMember& member) {
  ENSURE(state_ != State::preparing);
  context.deferred.give(context.step, std::exchange(member.syncing, no_request),
                        protocol::SyncGroupResponse{.protocol_type = protocol_type_,
                                                    .protocol_name = protocol_,
                                                    .assignment = member.assignment});
  renew(context, member);
}

}  // namespace faultline::group
