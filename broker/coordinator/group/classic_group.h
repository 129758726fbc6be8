// ClassicGroup: members that agree on a generation and a leader, which assigns their work. The broker passes the bytes on.
//
//   empty -> preparing (collects JoinGroup) -> completing (waits for the leader's SyncGroup) -> stable
//
// The group is written when a rebalance ends. A new coordinator goes on from there: no member has got an assignment of a later
// generation. Sources: KIP-62 (the two timeouts), KIP-134 (the first delay), KIP-345 and KIP-814 (static members).
#pragma once

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/coordinator/group/joining.h"
#include "broker/coordinator/group/roster.h"
#include "broker/protocol/describe_groups.h"

namespace faultline::group {

struct ClassicMember {
  std::string id;
  InstanceId instance_id;
  std::string client_id;
  std::string client_host;
  std::int32_t rebalance_timeout_ms = 0;
  ClassicTerms terms;
  Blob assignment = {};  // from the last rebalance that has ended

  Time expires = no_deadline;
  Ticket joining = no_ticket;
  Ticket syncing = no_ticket;
  bool synced = true;  // in this generation

  std::size_t bytes() const;
  /// Its part of the group's record, whichever protocol is chosen.
  std::size_t record_bytes() const;
};

class ClassicGroup {
 public:
  enum class State : std::uint8_t { empty, preparing, completing, stable };

  ClassicGroup() = default;
  /// Goes on from a record. All sessions begin now.
  ClassicGroup(Turn& turn, ClassicValue stored);

  /// These two answer the ticket, now or later, unless they return an error.
  Outcome<> join(Turn& turn, const Join& join);
  Outcome<> sync(Turn& turn, const protocol::SyncGroupRequest& request, Ticket ticket);
  Outcome<> heartbeat(Turn& turn, const Claim& claim);
  /// The caller calls advance() when all members of the request have left.
  Outcome<> leave(Turn& turn, const std::string& member_id, const InstanceId& instance_id);
  /// Ends the collection of JoinGroup requests if it has nothing to wait for.
  void advance(Turn& turn);
  Outcome<> check_commit(Turn& turn, const Claim& claim, bool transactional);
  void tick(Turn& turn);
  /// Removes the group's record, and makes the members that wait join again.
  void dissolve(Turn& turn);

  State state() const { return state_; }
  std::string_view state_name() const;
  std::int64_t state_since_ms() const { return state_since_ms_; }
  const std::string& protocol_type() const { return protocol_type_; }
  std::int32_t generation() const { return generation_; }
  const Roster<ClassicMember>& members() const { return members_; }
  /// Whether it has never had a member.
  bool unused() const { return state_ == State::empty && !stored_; }
  /// None if the members' bytes do not say.
  std::optional<std::set<std::string>> subscribed_topics() const;
  void describe(protocol::DescribeGroupsResponse::Group& description) const;
  /// What the log holds of the group.
  std::optional<ClassicValue> durable() const;
  std::size_t bytes() const;

 private:
  Outcome<ClassicMember*> current_member(const Claim& claim);
  ClassicMember& add(ClassicMember member);
  ClassicMember take(ClassicMember& member);
  void remove(Turn& turn, ClassicMember& member);
  void renew(Turn& turn, ClassicMember& member);
  void turn_away(Turn& turn, ClassicMember& member, ErrorCode why);
  void enter(Turn& turn, State state);
  ClassicValue snapshot() const;
  void store(Turn& turn);

  // classic_rebalance.cc
  Outcome<> admit(Turn& turn, const Join& join, ClassicMember* known);
  Outcome<> check_record(Turn& turn, std::size_t removed, std::size_t added) const;
  bool can_return_quietly(const ClassicMember& known, const Join& join) const;
  void store_member_id(Turn& turn, const ClassicMember& member);
  void prepare_rebalance(Turn& turn);
  void complete_join(Turn& turn);
  Outcome<> complete_sync(Turn& turn, const protocol::SyncGroupRequest& request);
  std::string elect_leader() const;
  std::string elect_protocol() const;
  std::int32_t rebalance_timeout_ms() const;
  protocol::JoinGroupResponse join_answer(const ClassicMember& member, const std::string& leader) const;
  void answer_sync(Turn& turn, ClassicMember& member);

  // Durable while the group is empty or stable.
  std::string protocol_type_;
  std::int32_t generation_ = 0;
  std::string protocol_;
  std::string leader_;
  std::int64_t state_since_ms_ = -1;
  Roster<ClassicMember> members_;
  // Volatile.
  State state_ = State::empty;
  std::optional<ClassicValue> stored_;
  ProtocolSupport support_;
  std::size_t joined_count_ = 0;
  Time phase_ends_ = no_deadline;      // for members that have not joined, or not synced
  std::optional<Time> gathers_until_;  // the first rebalance waits for more members
  std::size_t member_bytes_ = 0;
  std::size_t record_bytes_ = 0;  // of the members
  std::size_t stored_bytes_ = 0;
};

}  // namespace faultline::group
