// ConsumerGroup: a group whose partitions the broker assigns (KIP-848).
//
// The group epoch rises when the members, their subscriptions or the subscribed topics change. The
// next heartbeat computes the target assignment for that epoch. Each member then moves towards its
// target with its own heartbeats (ownership.h). All state except the timers is stored in the log.
// Members of the classic protocol can take part, so that a group can change its protocol one member
// at a time.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/coordinator/group/joining.h"
#include "broker/coordinator/group/ownership.h"
#include "broker/coordinator/group/roster.h"
#include "broker/coordinator/group/subscriptions.h"
#include "broker/protocol/messages/consumer_group_describe.h"
#include "broker/protocol/messages/consumer_group_heartbeat.h"

namespace faultline::group {

class ClassicGroup;

/// Member epochs that have a special meaning in a heartbeat.
inline constexpr std::int32_t joining_epoch = 0;
inline constexpr std::int32_t leaving_epoch = -1;
/// The epoch of a static member that has left and will come back.
inline constexpr std::int32_t away_epoch = -2;

/// Validates the parts of the request that do not depend on the group's state.
/// Errors: INVALID_REQUEST, UNSUPPORTED_ASSIGNOR, INVALID_REGULAR_EXPRESSION.
Outcome<> check_heartbeat(const protocol::ConsumerGroupHeartbeatRequest& request,
                          const Client& client, const BrokerConfig& config);

/// Returns the partitions with the names of their topics. It omits topics that no longer exist.
protocol::ConsumerGroupDescribeResponse::Assignment described_assignment(
    const metadata::ClusterImage& image, const Partitions& partitions);

/// The properties that a member reports about itself, apart from its subscription.
struct Profile {
  std::optional<std::string> rack_id;
  std::string client_id;
  std::string client_host;
  std::int32_t rebalance_timeout_ms = -1;
  std::optional<std::string> assignor;
  std::optional<ClassicTerms> classic;

  bool operator==(const Profile&) const = default;
};

struct ConsumerMember {
  std::string id;
  InstanceId instance_id;
  Profile profile = {};
  Subscriptions::Entry* subscription = nullptr;
  Partitions target = {};
  Holding holding = {};

  Time expires = no_deadline;
  /// The deadline to revoke partitions or, for a classic member, to join or sync.
  Time must_act_by = no_deadline;
  /// The time to resend an assignment that the member has not acknowledged.
  Time remind_at = no_deadline;

  MemberValue value() const;
};

class ConsumerGroup {
 public:
  /// Applies the last record of a key. Requires: the calls come in the order of the keys.
  /// Returns: false if the record refers to a member or a pattern that does not exist.
  bool restore(GroupContext& context, const Key& key, Value value);

  Outcome<protocol::ConsumerGroupHeartbeatResponse> heartbeat(
      GroupContext& context, const protocol::ConsumerGroupHeartbeatRequest& request,
      const Client& client);
  Outcome<> leave(GroupContext& context, const std::string& member_id,
                  const InstanceId& instance_id);
  /// Checks that the member may commit offsets for `partitions`. `knows_epochs` is true if the
  /// request's version supports STALE_MEMBER_EPOCH.
  Outcome<> check_commit(const Claim& claim, const Partitions& partitions, bool transactional,
                         bool knows_epochs);
  Outcome<> check_fetch(const std::string& member_id, std::int32_t epoch);
  void tick(GroupContext& context);
  /// Removes the group's records. Requires: empty() or should_downgrade().
  void dissolve(GroupContext& context) const;

  // These functions handle the requests of classic members (see migration.cc). They have the same
  // contracts as in ClassicGroup.
  Outcome<> join(GroupContext& context, const Join& join);
  Outcome<> sync(GroupContext& context, const protocol::SyncGroupRequest& request,
                 RequestId request_id);
  Outcome<> heartbeat(GroupContext& context, const Claim& claim);
  /// Creates a group with the members and assignments of `classic`, and writes its records.
  /// Errors: GROUP_ID_NOT_FOUND, with the reason in the message.
  static Outcome<std::unique_ptr<ConsumerGroup>> upgraded(GroupContext& context,
                                                          const ClassicGroup& classic);
  bool should_downgrade(const BrokerConfig& config) const;
  /// Requires: empty() or should_downgrade().
  ClassicValue downgraded(const GroupContext& context) const;

  bool empty() const { return members_.empty(); }
  const Roster<ConsumerMember>& members() const { return members_; }
  std::int32_t epoch() const { return group_.epoch; }
  std::string_view state_name() const;
  std::set<std::string> subscribed_topics() const { return subscriptions_.topics(); }
  void describe(const BrokerConfig& config, const metadata::ClusterImage& image,
                protocol::ConsumerGroupDescribeResponse::Group& description) const;
  /// Returns the memory that describe() needs in addition to bytes(), because describe() copies a
  /// shared subscription for each member.
  std::size_t repeated_bytes() const { return subscriptions_.repeated_bytes(); }
  /// The group's records as they are stored in the log.
  std::vector<Record> records(const std::string& group_id) const;
  std::size_t bytes() const;

 private:
  /// The estimated memory of one partition: its entries in a target, a Holding and the Ownership.
  static constexpr std::size_t partition_bytes = 192;
  /// The estimated memory of one member without its strings.
  static constexpr std::size_t bare_member_bytes = 640;

  ConsumerMember& add(const GroupContext& context, ConsumerMember member,
                      Subscription subscription);
  ConsumerMember take(GroupContext& context, ConsumerMember& member);
  Outcome<ConsumerMember*> enrol(GroupContext& context, ConsumerMember fresh,
                                 Subscription subscription, ConsumerMember* known);
  Outcome<> check_records(GroupContext& context, const ConsumerMember& fresh,
                          const Subscription& subscription, const ConsumerMember* known) const;
  void remove(GroupContext& context, ConsumerMember& member);
  static void erase_records(GroupContext& context, const ConsumerMember& member);
  void renew(GroupContext& context, ConsumerMember& member);
  void hold(ConsumerMember& member, Holding holding);
  bool reconcile(GroupContext& context, ConsumerMember& member, std::int32_t known_epoch,
                 const std::optional<Partitions>& reported);

  // consumer_heartbeat.cc
  Outcome<ConsumerMember*> find_joiner(const std::string& member_id, const InstanceId& instance_id);
  Outcome<ConsumerMember*> update(GroupContext& context,
                                  const protocol::ConsumerGroupHeartbeatRequest& request,
                                  const Client& client, ConsumerMember* known);
  Outcome<> step_out(GroupContext& context, const protocol::ConsumerGroupHeartbeatRequest& request);

  // consumer_target.cc
  void raise_epoch(GroupContext& context);
  Outcome<Time> refresh(GroupContext& context, ConsumerMember& member, bool has_news,
                        const TopicVisibility& sees = {});
  Outcome<> update_target(GroupContext& context);
  void assign(GroupContext& context, NumberedTopics topics);
  void set_target(ConsumerMember& member, Partitions target);
  std::string_view assignor(const BrokerConfig& config) const;

  // migration.cc
  Outcome<ConsumerMember*> classic_member(const Claim& claim);
  Outcome<> adopt(GroupContext& context, const ClassicGroup& classic);

  // These members are stored on disk.
  GroupEpochValue group_;
  std::int32_t target_epoch_ = 0;
  Roster<ConsumerMember> members_;
  Subscriptions subscriptions_;
  // These members change, and exist only in memory.
  Ownership ownership_;
  ProtocolSupport classic_support_;
  /// The value of ClusterImage::topics_as_of() when the topic hash was last compared.
  std::int64_t topics_as_of_ = -1;
  Time rests_until_ = Time::min();  // The earliest time for the next target computation.
  std::size_t target_count_ = 0;
  std::size_t member_bytes_ = 0;  // The total size of the members' strings.
  std::size_t key_bytes_ = 0;     // The total size of the keys, counting one record per member.
};

}  // namespace faultline::group
