// GroupConsumer: reads the partitions that its group gives it, and keeps its positions with the
// group's coordinator.
//
// Partitions change their owner only inside poll(), follow_group() and leave(), which also call the
// user's hooks. Nothing is committed unless the user asks for it: only the user knows when a record
// has been processed. Members of all three protocols can share one group, also with members that
// were written with Kafka's own libraries.
#pragma once

#include <functional>
#include <map>
#include <optional>

#include "broker/client/consumer/consumer.h"
#include "broker/client/consumer/membership.h"

namespace faultline::client {

using Positions = std::map<TopicPartition, Position>;

struct GroupHooks {
  /// Returns where to begin in each newly assigned partition, usually at
  /// GroupConsumer::committed(). May suspend. After a transient error, the next poll() calls it
  /// again.
  std::function<ClientResult<Positions>(const PartitionSet&)> find_positions;
  /// Called before partitions move to other members. This is the last chance to commit their
  /// positions. May suspend. It is not called if the group has already moved on without this
  /// member.
  std::function<void()> before_revoking;
  /// Called after the member has applied an assignment. Does not suspend. May be empty.
  std::function<void()> after_change;
};

/// Like GroupConsumer::committed(), for a client that is no member of the group.
ClientResult<Offsets> committed_offsets(Coordinator& coordinator, const PartitionSet& partitions,
                                        Time deadline);

class GroupConsumer {
 public:
  /// Begins to join. Requires: both configurations are valid; `env` outlives this; the node had no
  /// other consumer of this `name`.
  GroupConsumer(const Env& env, const ConsumerConfig& config, GroupConfig group, GroupHooks hooks,
                std::string_view name = "member");
  GroupConsumer(const GroupConsumer&) = delete;
  GroupConsumer& operator=(const GroupConsumer&) = delete;

  /// Like Consumer::poll(). Returns early when partitions are about to change their owner.
  /// Errors: those that end the membership, such as FENCED_INSTANCE_ID or
  /// INCONSISTENT_GROUP_PROTOCOL; UNKNOWN_MEMBER_ID after `poll_interval_max`; cancelled.
  ClientResult<Polled> poll(Duration wait_max, std::size_t records_max = 500);
  /// Does all that poll() does, except that it neither waits for records nor returns any.
  ClientResult<> follow_group();
  /// `listener` is called when there is an assignment to follow. It must not suspend.
  void on_assignment(std::function<void()> listener);
  /// Replaces the topics, the pattern and the assignor. The member keeps its partitions until the
  /// group takes them away. Requires: only a member of the consumer protocol has a pattern.
  void subscribe(Subscription subscription);
  /// Gives up all partitions and tells the coordinator. After that poll() fails. Suspends.
  ClientResult<> leave(Time deadline);

  const MemberIdentity& identity() const { return membership_.identity; }
  const PartitionSet& owned() const { return membership_.owned; }
  /// Returns whether the member has applied its latest assignment and is not between two
  /// generations.
  bool is_joined() const { return membership_.is_joined && membership_.settled; }
  /// Returns the positions of the owned partitions, where they are known.
  Offsets positions() const;
  /// Forgets all positions, so that the next poll() calls `find_positions` again. Use it after a
  /// transaction was aborted.
  void rewind();
  /// Returns the underlying consumer, for seeks and for the end offsets of partitions.
  Consumer& reader() { return consumer_; }

  /// Makes only one attempt, since a retry could be reordered with a later commit. Suspends.
  /// Errors: ILLEGAL_GENERATION, STALE_MEMBER_EPOCH, UNKNOWN_MEMBER_ID, REBALANCE_IN_PROGRESS: the
  /// group has moved on; others.
  ClientResult<> commit(const Offsets& offsets, Time deadline);
  /// Returns the committed offsets of the given partitions, where the group has one. Suspends, and
  /// also waits for any open transaction that would change one of these offsets (KIP-447).
  ClientResult<Offsets> committed(const PartitionSet& partitions, Time deadline);

 private:
  void keep_membership(RandomStream ids);
  void leave_when_idle();
  ClientResult<> end_membership(Time deadline);
  ClientResult<Polled> poll_owned(Duration wait_max, std::size_t records_max);
  ClientResult<> prepare_to_read();
  void follow_assignment();
  ClientResult<> place_new_partitions();

  // These members never change.
  const ClusterConfig cluster_config_;
  const GroupConfig config_;
  const GroupHooks hooks_;
  // These members change, and exist only in memory.
  Cluster cluster_;
  Coordinator coordinator_;
  Consumer consumer_;
  Membership membership_;
  const MemberParts parts_;
  PartitionSet placed_;               // The partitions that the member owns and is reading.
  std::optional<ClientError> ended_;  // The reason why the membership has ended.
  /// The time when the last poll() returned, or no_deadline during a poll().
  Time idle_since_ = no_deadline;
  TaskGroup tasks_;
  TaskGroup watchdog_;  // The watchdog is a separate group because it ends `tasks_`.
};

}  // namespace faultline::client
