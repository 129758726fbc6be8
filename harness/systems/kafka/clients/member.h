// Member implements the behaviour that the nodes of a [[group]] and of a [[pipeline]] share. A
// member joins, follows its assignments, reads from the group's offsets, leaves and rejoins. It
// records all these actions in the history.
//
// The history records each change of the member's partitions as a `rebalance`, including the loss
// of all partitions. After the workload, the members continue until their group has committed each
// partition up to the last record acknowledged by then (GroupLedger::required).
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "broker/client/consumer/group_consumer.h"
#include "harness/systems/kafka/clients/member_changes.h"
#include "harness/systems/kafka/clients/member_life.h"
#include "harness/systems/kafka/clients/workload_state.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {

/// Returns the request with which a member begins to join its group.
protocol::ApiKey first_request_of(GroupProtocol protocol);
/// Returns those of the group's protocols that the brokers speak.
std::vector<GroupProtocol> listed_protocols(const WorkloadState& state, const Members& members);

/// Calls `fetch`, which suspends, and records it as a fetch of the group's committed offsets.
client::ClientResult<client::Offsets> record_offset_fetch(
    WorkloadState& state, std::int32_t process, const std::string& group,
    const client::PartitionSet& partitions,
    const std::function<client::ClientResult<client::Offsets>()>& fetch);

/// A commit whose invocation is recorded in the history.
struct BegunCommit {
  checkers::OperationId operation{};
  std::string group;
  client::Offsets offsets;
  bool after_healing = false;

  void complete(WorkloadState& state, MemberLife& life, checkers::Outcome outcome,
                std::string_view error) const;
};

class Member {
 public:
  struct Work {
    // Processes the records of one poll. The list may be empty.
    std::function<void(const std::vector<client::ConsumerRecord>&)> process;
    std::function<void()> before_revoking;
    // This optional function runs in its own fiber while the member is in its group.
    std::function<void()> beside{};
  };

  Member(Env& env, WorkloadState& state, const Members& spec, const ClientTimes& times,
         MemberLife& life);

  /// Returns when the group has committed everything that is required, or the member has been asked
  /// to exit.
  void run(const Work& work);

  /// Joins the group, calls `inside`, and leaves. Returns: whether the coordinator knows that.
  client::ClientResult<> stay(const Work& work, const std::function<void()>& inside);

  /// Changes the subscription now, or for the next join. An unset assignor stays as it is.
  /// Requires: the table has `changes`.
  void subscribe(MemberChoice choice);

  // `inside` and the callbacks of Work use the following functions.

  /// Polls and processes records at the pace of the table, until it is time to leave.
  void consume(const Work& work);
  /// Suspends for at most `wait`, and recovers from the errors of partitions. The caller records
  /// the poll. Errors: those that end the membership.
  client::ClientResult<std::vector<client::ConsumerRecord>> poll(Duration wait);
  /// Makes one attempt to commit the current positions, and records it. Suspends.
  client::ClientResult<> commit();
  client::GroupConsumer& consumer() { return *consumer_; }
  std::int32_t generation() const { return consumer_->identity().generation; }
  const ClientTimes& times() const { return times_; }
  bool reads_committed() const { return spec_.isolation == Isolation::read_committed; }
  RandomStream stream(std::string_view name) const { return source_.stream(name); }
  /// Returns the deadline for a call to a coordinator that begins now.
  Time deadline() const;
  /// Suspends for a duration within `time`, or until the member is asked to exit.
  void rest(const Range<Duration>& time);
  /// Suspends for work, which a request to exit does not shorten. It does not wait after the
  /// workload, when the group has to catch up.
  void spend(const Range<Duration>& time);
  /// Returns whether committing the current positions would reach an offset that the group is
  /// required to commit.
  bool can_pay() const;
  /// Records a poll as instantaneous, so that any rebalances during the poll precede its records in
  /// the history.
  void record_poll(std::span<const client::ConsumerRecord> records, std::int32_t in_generation);
  /// Begins a commit of the current positions.
  BegunCommit begin_commit();
  client::ClientResult<client::Offsets> fetch_offsets(const client::PartitionSet& partitions);
  /// Reports the error as unexpected if no fault explains it. Returns: the error's text, or an
  /// empty string on success.
  std::string note(const client::ClientResult<>& result);

 private:
  bool is_done() const;
  Time sample_end_of(const Range<Duration>& time);
  client::ConsumerConfig consumer_config() const;
  client::GroupConfig sample_config();
  client::ClientResult<> keep_membership(const Work& work, const std::function<void()>& inside);
  client::ClientResult<client::Positions> find_positions(const client::PartitionSet& partitions);
  void recover(const client::PartitionError& failed);
  void record_reset(const TopicPartition& partition, std::int64_t from, std::int64_t to);
  void note_catching_up(const std::vector<client::ConsumerRecord>& records, Time since);
  void follow(std::optional<client::Subscription> changed);
  void record_owned();
  /// An empty list records that the member leaves its group, or that its pattern matches nothing.
  void record_subscription(const std::vector<std::string>& topics);
  void record_rebalance(const client::PartitionSet& owned, std::int32_t new_generation);

  // These members never change.
  Env& env_;
  WorkloadState& state_;
  const Members& spec_;
  const ClientTimes times_;
  MemberLife& life_;
  const std::int32_t process_;
  const RandomSource source_;
  const std::vector<std::string> topics_;
  // These members change, and exist only in memory.
  client::GroupConsumer* consumer_ = nullptr;  // It is null while the member is not in the group.
  RandomStream pauses_;
  RandomStream stays_;
  std::optional<MemberChanges> changes_;
  std::uint64_t joins_ = 0;
  bool cancelled_ = false;
};

}  // namespace faultline::harness
