// ConsumerGroup: a group whose partitions the broker assigns (KIP-848).
//
// The group's epoch grows when its members, their subscriptions or their topics change. The next heartbeat computes the target for
// that epoch, and each member moves towards it with its own heartbeats (ownership.h). Everything but the timers is in the log.
// Members of the classic protocol can take part, so that a group changes its protocol one member at a time.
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
#include "broker/protocol/consumer_group_describe.h"
#include "broker/protocol/consumer_group_heartbeat.h"

namespace faultline::group {

class ClassicGroup;

/// Member epochs with a meaning of their own.
inline constexpr std::int32_t joining_epoch = 0;
inline constexpr std::int32_t leaving_epoch = -1;
inline constexpr std::int32_t away_epoch = -2;  // a static member that will come back

/// Checks what can be checked without the group. Errors: INVALID_REQUEST, UNSUPPORTED_ASSIGNOR, INVALID_REGULAR_EXPRESSION.
Outcome<> check_heartbeat(const protocol::ConsumerGroupHeartbeatRequest& request, const Client& client,
                          const BrokerConfig& config);

/// What a member says about itself, apart from its subscription.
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
  Time must_act_by = no_deadline;  // give partitions up; a classic member: join, or sync
  Time remind_at = no_deadline;    // of an assignment that it has not reported back

  MemberValue value() const;
};

class ConsumerGroup {
 public:
  /// Takes in the last record of a key; they come in the order of their keys. Returns: false if its member or pattern is missing.
  bool restore(Turn& turn, const Key& key, Value value);

  Outcome<protocol::ConsumerGroupHeartbeatResponse> heartbeat(Turn& turn, const protocol::ConsumerGroupHeartbeatRequest& request,
                                                              const Client& client);
  Outcome<> leave(Turn& turn, const std::string& member_id, const InstanceId& instance_id);
  /// Whether the member may commit for `partitions`. `knows_epochs`: the request's version has STALE_MEMBER_EPOCH.
  Outcome<> check_commit(const Claim& claim, const Partitions& partitions, bool transactional, bool knows_epochs);
  Outcome<> check_fetch(const std::string& member_id, std::int32_t epoch);
  void tick(Turn& turn);
  /// Removes the group's records. Requires: empty() or should_downgrade().
  void dissolve(Turn& turn) const;

  // Classic members, as in ClassicGroup: migration.cc.
  Outcome<> join(Turn& turn, const Join& join);
  Outcome<> sync(Turn& turn, const protocol::SyncGroupRequest& request, Ticket ticket);
  Outcome<> heartbeat(Turn& turn, const Claim& claim);
  /// A group with the members and assignments of `classic`; writes its records. Errors: GROUP_ID_NOT_FOUND, with the reason.
  static Outcome<std::unique_ptr<ConsumerGroup>> upgraded(Turn& turn, const ClassicGroup& classic);
  bool should_downgrade(const BrokerConfig& config) const;
  /// Requires: empty() or should_downgrade().
  ClassicValue downgraded(const Turn& turn) const;

  bool empty() const { return members_.empty(); }
  std::string_view state_name() const;
  std::set<std::string> subscribed_topics() const { return subscriptions_.topics(); }
  void describe(const BrokerConfig& config, const metadata::ClusterImage& image,
                protocol::ConsumerGroupDescribeResponse::Group& description) const;
  /// What describe() takes beyond bytes(): it repeats what members share.
  std::size_t repeated_bytes() const { return subscriptions_.repeated_bytes(); }
  /// What the log holds of the group.
  std::vector<Record> records(const std::string& group_id) const;
  std::size_t bytes() const;

 private:
  /// For a partition in a target, a holding and the ownership.
  static constexpr std::size_t partition_bytes = 192;
  /// For a member, apart from its texts.
  static constexpr std::size_t bare_member_bytes = 640;

  ConsumerMember& add(const Turn& turn, ConsumerMember member, Subscription subscription);
  ConsumerMember take(Turn& turn, ConsumerMember& member);
  Outcome<ConsumerMember*> enrol(Turn& turn, ConsumerMember fresh, Subscription subscription, ConsumerMember* known);
  Outcome<> check_records(Turn& turn, const ConsumerMember& fresh, const Subscription& subscription,
                          const ConsumerMember* known) const;
  void remove(Turn& turn, ConsumerMember& member);
  static void erase_records(Turn& turn, const ConsumerMember& member);
  void renew(Turn& turn, ConsumerMember& member);
  void hold(ConsumerMember& member, Holding holding);
  bool reconcile(Turn& turn, ConsumerMember& member, std::int32_t known_epoch, const std::optional<Partitions>& reported);

  // consumer_heartbeat.cc
  Outcome<ConsumerMember*> find_joiner(const std::string& member_id, const InstanceId& instance_id);
  Outcome<ConsumerMember*> update(Turn& turn, const protocol::ConsumerGroupHeartbeatRequest& request, const Client& client,
                                  ConsumerMember* known);
  Outcome<> step_out(Turn& turn, const protocol::ConsumerGroupHeartbeatRequest& request);

  // consumer_target.cc
  void raise_epoch(Turn& turn);
  Outcome<Time> refresh(Turn& turn, ConsumerMember& member, bool has_news);
  Outcome<> update_target(Turn& turn);
  void assign(Turn& turn, NumberedTopics topics);
  void aim(ConsumerMember& member, Partitions target);
  std::string_view assignor(const BrokerConfig& config) const;

  // migration.cc
  Outcome<ConsumerMember*> classic_member(const Claim& claim);
  Outcome<> adopt(Turn& turn, const ClassicGroup& classic);

  // Durable.
  GroupEpochValue group_;
  std::int32_t target_epoch_ = 0;
  Roster<ConsumerMember> members_;
  Subscriptions subscriptions_;
  // Volatile.
  Ownership ownership_;
  ProtocolSupport classic_support_;
  std::int64_t topics_as_of_ = -1;  // when the hash of the topics was last compared
  Time rests_until_ = Time::min();  // no target is computed before
  std::size_t target_count_ = 0;
  std::size_t member_bytes_ = 0;  // of the members' texts
  std::size_t key_bytes_ = 0;     // of one record for each member
};

}  // namespace faultline::group
