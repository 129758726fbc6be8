// ClassicGroup: a group whose members agree on a generation and a leader. The leader computes the
// assignment, and the broker only forwards its bytes to the members.
//
//   empty -> preparing (collects JoinGroup) -> completing (waits for the leader's SyncGroup) ->
//   stable
//
// The coordinator writes the group's record when a rebalance ends. A new coordinator can continue
// from that record, because no member has received an assignment of a later generation. Sources:
// KIP-62 (session and rebalance timeouts), KIP-134 (initial rebalance delay), KIP-345 and KIP-814
// (static members).
#pragma once

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/coordinator/group/joining.h"
#include "broker/coordinator/group/roster.h"
#include "broker/protocol/messages/describe_groups.h"

namespace faultline::group {

struct ClassicMember {
  std::string id;
  InstanceId instance_id;
  std::string client_id;
  std::string client_host;
  std::int32_t rebalance_timeout_ms = 0;
  ClassicTerms terms;
  Blob assignment = {};  // The assignment from the last completed rebalance.

  Time expires = no_deadline;
  RequestId joining = no_request;
  RequestId syncing = no_request;
  bool synced = true;  // False while the group waits for the member's SyncGroup in this generation.

  std::size_t bytes() const;
  /// An upper bound on the member's part of the group's record, whichever protocol the group
  /// chooses.
  std::size_t record_bytes() const;
};

class ClassicGroup {
 public:
  enum class State : std::uint8_t { empty, preparing, completing, stable };

  ClassicGroup() = default;
  /// Restores the group from its record. The session timers of all members start now.
  ClassicGroup(GroupContext& context, ClassicValue stored);

  /// join() and sync() respond through DeferredResponses, in this step or a later one, unless they
  /// return an error.
  Outcome<> join(GroupContext& context, const Join& join);
  Outcome<> sync(GroupContext& context, const protocol::SyncGroupRequest& request,
                 RequestId request_id);
  Outcome<> heartbeat(GroupContext& context, const Claim& claim);
  /// The caller must call advance() after removing all the members that the request lists.
  Outcome<> leave(GroupContext& context, const std::string& member_id,
                  const InstanceId& instance_id);
  /// Completes the join phase of the rebalance if there is no member left to wait for.
  void advance(GroupContext& context);
  Outcome<> check_commit(GroupContext& context, const Claim& claim, bool transactional);
  void tick(GroupContext& context);
  /// Deletes the group's record, and tells the members that wait for a response to join again.
  void dissolve(GroupContext& context);

  State state() const { return state_; }
  std::string_view state_name() const;
  std::int64_t state_since_ms() const { return state_since_ms_; }
  const std::string& protocol_type() const { return protocol_type_; }
  std::int32_t generation() const { return generation_; }
  const Roster<ClassicMember>& members() const { return members_; }
  /// Whether the group has never had a member.
  bool unused() const { return state_ == State::empty && !stored_; }
  /// Returns nullopt if the subscriptions cannot be decoded from the members' metadata.
  std::optional<std::set<std::string>> subscribed_topics() const;
  void describe(protocol::DescribeGroupsResponse::Group& description) const;
  /// The group's record as it is stored in the log.
  std::optional<ClassicValue> durable() const;
  std::size_t bytes() const;

 private:
  Outcome<ClassicMember*> current_member(const Claim& claim);
  ClassicMember& add(ClassicMember member);
  ClassicMember take(ClassicMember& member);
  void remove(GroupContext& context, ClassicMember& member);
  void renew(GroupContext& context, ClassicMember& member);
  void turn_away(GroupContext& context, ClassicMember& member, ErrorCode why);
  void enter(GroupContext& context, State state);
  ClassicValue snapshot() const;
  void store(GroupContext& context);

  // classic_rebalance.cc
  Outcome<> admit(GroupContext& context, const Join& join, ClassicMember* known);
  Outcome<> check_record(GroupContext& context, std::size_t removed, std::size_t added) const;
  bool can_return_quietly(const ClassicMember& known, const Join& join) const;
  void store_member_id(GroupContext& context, const ClassicMember& member);
  void prepare_rebalance(GroupContext& context);
  void complete_join(GroupContext& context);
  Outcome<> complete_sync(GroupContext& context, const protocol::SyncGroupRequest& request);
  std::string elect_leader() const;
  std::string elect_protocol() const;
  std::int32_t rebalance_timeout_ms() const;
  protocol::JoinGroupResponse join_response(const ClassicMember& member,
                                            const std::string& leader) const;
  void respond_to_sync(GroupContext& context, ClassicMember& member);

  // These members are stored on disk while the group is empty or stable.
  std::string protocol_type_;
  std::int32_t generation_ = 0;
  std::string protocol_;
  std::string leader_;
  std::int64_t state_since_ms_ = -1;
  Roster<ClassicMember> members_;
  // These members change, and exist only in memory.
  State state_ = State::empty;
  std::optional<ClassicValue> stored_;
  ProtocolSupport support_;
  std::size_t joined_count_ = 0;
  Time phase_ends_ = no_deadline;  // The deadline for members to join or to sync.
  /// The first rebalance waits for more members until this time.
  std::optional<Time> gathers_until_;
  std::size_t member_bytes_ = 0;
  std::size_t record_bytes_ = 0;  // The size of the members' part of the group's record.
  std::size_t stored_bytes_ = 0;
};

}  // namespace faultline::group
