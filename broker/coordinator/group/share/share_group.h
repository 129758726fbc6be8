// ShareGroup: the members of a share group (KIP-932), and its stored delivery state.
//
// The group epoch rises when the members, their subscriptions or the subscribed topics change. A
// heartbeat then computes the targets. Each member takes its target with its next heartbeat and
// waits for no other member, because the leaders' locks keep members apart. A partition gets its
// delivery state in the same step in which it first becomes a target.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "broker/coordinator/group/ownership.h"
#include "broker/coordinator/group/share/share_states.h"
#include "broker/coordinator/group/subscriptions.h"
#include "broker/protocol/messages/share_group.h"

namespace faultline::group {

/// Validates the parts of the request that do not depend on the group. Errors: INVALID_REQUEST.
Outcome<> check_heartbeat(const protocol::ShareGroupHeartbeatRequest& request);

struct ShareMember {
  ShareMemberValue profile;  // Its topics are empty: `subscription` has them.
  Subscriptions::Entry* subscription = nullptr;
  std::int32_t epoch = 0;
  std::int32_t previous_epoch = 0;
  Partitions target;
  Partitions assigned;
  Time expires = no_deadline;

  ShareMemberValue value() const;
  ShareCurrentValue current() const;
};

class ShareGroup {
 public:
  using Members = std::map<std::string, ShareMember>;

  /// The estimated memory of a group without members and states.
  static constexpr std::size_t bare_bytes = 512;

  /// Applies the last record of a key. Requires: the calls come in the order of the keys.
  /// Returns: false if the record's member does not exist, or if its state is malformed.
  bool restore(GroupContext& context, const Key& key, Value value);
  /// Writes the records that make the group exist.
  void write_epochs(GroupContext& context) const;

  /// Requires: check_heartbeat() has passed.
  /// Errors: UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, GROUP_MAX_SIZE_REACHED.
  Outcome<protocol::ShareGroupHeartbeatResponse> heartbeat(
      GroupContext& context, const protocol::ShareGroupHeartbeatRequest& request,
      const Client& client);
  void tick(GroupContext& context);
  /// Removes all records of the group. Requires: it has no members.
  void dissolve(GroupContext& context);

  const Members& members() const { return members_; }
  std::int32_t epoch() const { return group_.epoch; }
  std::int32_t target_epoch() const { return target_epoch_; }
  ShareStates& states() { return states_; }
  const ShareStates& states() const { return states_; }
  std::string_view state_name() const { return members_.empty() ? "Empty" : "Stable"; }
  void describe(const metadata::ClusterImage& image,
                protocol::ShareGroupDescribeResponse::Group& description) const;
  /// Returns an upper bound on the memory that describe() needs.
  std::size_t description_bytes() const;
  /// The group's records as they are stored in the log.
  std::vector<Record> records(const std::string& group_id) const;
  std::size_t bytes() const;

 private:
  /// The estimated memory of one partition in a member's target and in its assignment.
  static constexpr std::size_t slot_bytes = 96;

  Outcome<ShareMember*> enrol(GroupContext& context,
                              const protocol::ShareGroupHeartbeatRequest& request,
                              const Client& client, ShareMember* known);
  ShareMember& put(GroupContext& context, const std::string& id, ShareMemberValue value);
  void remove(GroupContext& context, Members::iterator at);
  void set_target(ShareMember& member, Partitions target);
  void set_assigned(ShareMember& member, Partitions assigned);

  // share_target.cc
  void raise_epoch(GroupContext& context);
  Outcome<> update_target(GroupContext& context);
  Outcome<> assign(GroupContext& context, NumberedTopics topics);
  bool take_target(GroupContext& context, const std::string& id, ShareMember& member);

  // These members are stored on disk.
  ShareEpochValue group_;
  std::int32_t target_epoch_ = group_.epoch;
  Members members_;
  Subscriptions subscriptions_;
  ShareStates states_;
  // These members change, and exist only in memory.
  /// The value of ClusterImage::topics_as_of() when the topic hash was last compared.
  std::int64_t topics_as_of_ = -1;
  Time rests_until_ = Time::min();  // The earliest time for the next target computation.
  std::size_t member_bytes_ = 0;
  std::size_t target_count_ = 0;
  std::size_t assigned_count_ = 0;
};

}  // namespace faultline::group
