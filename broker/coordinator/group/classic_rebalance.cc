// The two rounds of a classic rebalance: JoinGroup and SyncGroup.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"
#include "broker/coordinator/group/classic_group.h"
#include "broker/protocol/consumer_protocol.h"

namespace faultline::group {
namespace {

/// A new member has no session timer yet. Without this timeout, it would stay for the whole rebalance after its client has gone.
constexpr std::int64_t first_join_timeout_ms = 300'000;

std::set<std::string> topics_in(const Protocol& offer) {
  const auto subscription = protocol::decode_subscription(offer.metadata);
  if (!subscription) return {};
  return {subscription->topics.begin(), subscription->topics.end()};
}

}  // namespace

Outcome<> ClassicGroup::join(Turn& turn, const Join& join) {
  const protocol::JoinGroupRequest& request = join.request;
  ClassicMember* known =
      request.group_instance_id ? members_.find_instance(request.group_instance_id) : members_.find(request.member_id);
  if (known == nullptr && std::ssize(members_) >= turn.config.group_max_size) {
    turn.promised.remove(request.member_id);
    advance(turn);
    return Refusal(ErrorCode::group_max_size_reached);
  }
  if ((!members_.empty() && request.protocol_type != protocol_type_) ||
      support_.first_common(join.protocols, known == nullptr ? nullptr : &known->terms.protocols) == nullptr) {
    return Refusal(ErrorCode::inconsistent_group_protocol);
  }
  if (PromisedIds::needed_by(join)) return turn.promised.promise(turn, join);
  if (request.member_id.empty() || turn.promised.expects(join)) return admit(turn, join, known);

  TRY(members_.identify(request.member_id, request.group_instance_id));
  // The leader joins a stable group when it wants to compute a new assignment. If another member joins with unchanged protocols,
  // it has only lost the previous response, so no rebalance is needed.
  const bool rebalances = state_ == State::preparing || (state_ == State::stable && known->id == leader_);
  if (rebalances || known->terms.protocols != join.protocols) return admit(turn, join, known);
  renew(turn, *known);
  turn.held.give(turn.step, join.ticket, join_answer(*known, leader_));
  return {};
}

/// Adds the sender of `join` to the group. It replaces the member `known`, if that is not null.
Outcome<> ClassicGroup::admit(Turn& turn, const Join& join, ClassicMember* known) {
  const protocol::JoinGroupRequest& request = join.request;
  const bool gets_id = request.member_id.empty();
  ClassicMember fresh{join.member_id(turn),
                      known == nullptr ? request.group_instance_id : known->instance_id,
                      std::string(join.client.id),
                      join.client.host(),
                      join.rebalance_timeout_ms,
                      {request.session_timeout_ms, join.protocols},
                      known == nullptr ? Blob() : known->assignment};
  TRY(check_record(turn, known == nullptr ? 0 : known->record_bytes(), fresh.record_bytes()));
  TRY(turn.grow(2 * (protocol_type_.size() + (known == nullptr ? 0 : known->bytes())),
                2 * (request.protocol_type.size() + fresh.bytes())));
  turn.promised.remove(fresh.id);
  protocol_type_ = request.protocol_type;

  const bool is_new = known == nullptr;
  const bool quietly = !is_new && gets_id && can_return_quietly(*known, join);
  const std::string leader_before = leader_;
  if (!is_new) {
    turn_away(turn, *known, gets_id ? ErrorCode::fenced_instance_id : ErrorCode::rebalance_in_progress);
    if (take(*known).id == leader_) leader_ = fresh.id;
  }
  ClassicMember& member = add(std::move(fresh));
  if (quietly && elect_protocol() == protocol_) {
    if (state_ == State::stable) store(turn);
    renew(turn, member);
    // Before version 9 the response cannot tell the leader to skip the assignment, so it names the previous leader id instead.
    protocol::JoinGroupResponse answer = join_answer(member, join.client.version >= 9 ? leader_ : leader_before);
    answer.skip_assignment = answer.leader == member.id;
    turn.held.give(turn.step, join.ticket, std::move(answer));
    return {};
  }

  if (gets_id && member.instance_id) store_member_id(turn, member);
  if (state_ == State::empty || (is_new && gathers_until_))
    gathers_until_ = turn.timer(turn.config.group_initial_rebalance_delay_ms);
  prepare_rebalance(turn);
  member.joining = join.ticket;
  ++joined_count_;
  if (is_new) member.expires = turn.timer(first_join_timeout_ms);
  advance(turn);
  return {};
}

/// Limits the size of the group's record, because each restart of a static member writes the whole record again. A group that was
/// already above the limit when it was loaded keeps working, but cannot grow.
Outcome<> ClassicGroup::check_record(Turn& turn, std::size_t removed, std::size_t added) const {
  if (added <= removed) return {};
  return turn.check_write(turn.group_id.size() + record_bytes_ - removed + added, "the group's record");
}

/// Whether a static member that has restarted can keep its assignment without a rebalance.
bool ClassicGroup::can_return_quietly(const ClassicMember& known, const Join& join) const {
  if (state_ == State::completing) reachable(probes::static_return_amid_sync);
  // Known bug: the leader's assignment, which is on its way, names the old member id.
  if (bug(bugs::kafka_9801) && state_ == State::completing) return true;
  if (state_ != State::stable) return false;
  return protocol_type_ != protocol::consumer_protocol_type ||
         topics_in(known.terms.protocols.front()) == topics_in(join.protocols.front());
}

// A coordinator that takes over during the rebalance must know the new member id of the instance. Otherwise it would respond with
// FENCED_INSTANCE_ID, which is fatal for clients.
void ClassicGroup::store_member_id(Turn& turn, const ClassicMember& member) {
  if (!stored_) return;
  for (ClassicMemberValue& value : stored_->members) {
    if (value.instance_id != member.instance_id) continue;
    value.member_id = member.id;
    stored_->leader.reset();
    return turn.write(RecordType::classic_group, {}, *stored_);
  }
}

void ClassicGroup::prepare_rebalance(Turn& turn) {
  if (state_ == State::preparing) return;
  for (auto& [id, member] : members_) turn_away(turn, member, ErrorCode::rebalance_in_progress);
  enter(turn, State::preparing);
  phase_ends_ = turn.timer(rebalance_timeout_ms());
}

void ClassicGroup::advance(Turn& turn) {
  if (state_ != State::preparing) return;
  if (gathers_until_ && turn.due(*gathers_until_)) gathers_until_.reset();
  if (turn.due(phase_ends_)) {
    // A static member stays in the group until its session expires.
    for (auto at = members_.begin(); at != members_.end();) {
      ClassicMember& member = (at++)->second;
      if (member.joining == no_ticket && !member.instance_id) turn.note(Note::expelled, generation_, take(member).id);
    }
    if (joined_count_ > 0 || members_.empty()) return complete_join(turn);
    constexpr std::int32_t wait_ms_min = 1000;
    phase_ends_ = turn.timer(std::max(rebalance_timeout_ms(), wait_ms_min));
  } else if (members_.empty() || (!gathers_until_ && joined_count_ == members_.size() && turn.promised.empty())) {
    complete_join(turn);
  }
}

void ClassicGroup::complete_join(Turn& turn) {
  generation_ = next_epoch(generation_);
  gathers_until_.reset();
  if (members_.empty()) {
    enter(turn, State::empty);
    phase_ends_ = no_deadline;
    return store(turn);
  }
  enter(turn, State::completing);
  phase_ends_ = turn.timer(rebalance_timeout_ms());
  protocol_ = elect_protocol();
  leader_ = elect_leader();
  joined_count_ = 0;
  for (auto& [id, member] : members_) {
    member.synced = member.joining == no_ticket;
    if (member.synced) continue;
    turn.held.give(turn.step, std::exchange(member.joining, no_ticket), join_answer(member, leader_));
    renew(turn, member);
  }
}

/// Returns the current leader if it has joined again, and otherwise the member that joined first.
std::string ClassicGroup::elect_leader() const {
  const ClassicMember* first = nullptr;
  for (const auto& [id, member] : members_) {
    if (member.joining == no_ticket) continue;
    if (id == leader_) return id;
    if (first == nullptr || member.joining < first->joining) first = &member;
  }
  ENSURE(first != nullptr);
  return first->id;
}

/// Each member votes for the first of its protocols that all members support.
std::string ClassicGroup::elect_protocol() const {
  std::map<std::string_view, std::size_t> votes;
  for (const auto& [id, member] : members_) ++votes[support_.first_common(member.terms.protocols)->name];
  return std::string(std::max_element(votes.begin(), votes.end(), [](auto a, auto b) { return a.second < b.second; })->first);
}

std::int32_t ClassicGroup::rebalance_timeout_ms() const {
  std::int32_t longest = 0;
  for (const auto& [id, member] : members_) longest = std::max(longest, member.rebalance_timeout_ms);
  return longest;
}

protocol::JoinGroupResponse ClassicGroup::join_answer(const ClassicMember& member, const std::string& leader) const {
  protocol::JoinGroupResponse answer{.generation_id = generation_,
                                     .protocol_type = protocol_type_,
                                     .protocol_name = protocol_,
                                     .leader = leader,
                                     .member_id = member.id,
                                     .members = {}};
  if (member.id != leader) return answer;
  for (const auto& [id, other] : members_) {
    answer.members.push_back({id, other.instance_id, find_protocol(other.terms.protocols, protocol_)->metadata});
  }
  return answer;
}

Outcome<> ClassicGroup::sync(Turn& turn, const protocol::SyncGroupRequest& request, Ticket ticket) {
  ClassicMember& member = *TRY(current_member({request.member_id, request.group_instance_id, request.generation_id}));
  if (request.protocol_type.value_or(protocol_type_) != protocol_type_) return Refusal(ErrorCode::inconsistent_group_protocol);
  if (state_ == State::preparing) return Refusal(ErrorCode::rebalance_in_progress);
  if (request.protocol_name.value_or(protocol_) != protocol_) return Refusal(ErrorCode::inconsistent_group_protocol);
  if (state_ == State::completing && member.id == leader_) TRY(complete_sync(turn, request));
  turn_away(turn, member, ErrorCode::rebalance_in_progress);
  member.synced = true;
  member.syncing = ticket;
  member.expires = no_deadline;
  if (state_ == State::stable) answer_sync(turn, member);
  return {};
}

Outcome<> ClassicGroup::complete_sync(Turn& turn, const protocol::SyncGroupRequest& request) {
  std::map<std::string_view, const Blob*> assignments;
  for (const auto& [id, assignment] : request.assignments) assignments[id] = &assignment;
  std::size_t removed = 0;
  std::size_t added = 0;
  for (const auto& [id, member] : members_) {
    removed += member.assignment.size();
    if (const Blob* assignment = assignments[id]) added += assignment->size();
  }
  Outcome<> grown = check_record(turn, removed, added);
  if (grown) grown = turn.grow(2 * removed, 2 * added);
  if (!grown) {
    prepare_rebalance(turn);
    return grown;
  }
  member_bytes_ = member_bytes_ - removed + added;
  record_bytes_ = record_bytes_ - removed + added;
  for (auto& [id, member] : members_) {
    const Blob* assignment = assignments[id];
    member.assignment = assignment == nullptr ? Blob() : Blob(*assignment);
    if (member.syncing != no_ticket) answer_sync(turn, member);
  }
  enter(turn, State::stable);
  turn.note(Note::rebalanced, generation_, protocol_);
  store(turn);
  return {};
}

void ClassicGroup::answer_sync(Turn& turn, ClassicMember& member) {
  turn.held.give(
      turn.step, std::exchange(member.syncing, no_ticket),
      protocol::SyncGroupResponse{.protocol_type = protocol_type_, .protocol_name = protocol_, .assignment = member.assignment});
  renew(turn, member);
}

}  // namespace faultline::group
