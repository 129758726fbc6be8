// Member: what the nodes of a [[group]] and of a [[pipeline]] have in common. A member joins, follows its assignments, reads from
// the group's offsets, leaves and comes back, and writes all that into the history.
//
// Each change of what the member owns is a `rebalance` there, also the loss of everything. When the workload is over the members
// go on until their group has committed each partition up to the last record that was acknowledged by then (GroupLedger::owed).
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "broker/client/consumer/group_consumer.h"
#include "harness/systems/kafka/run_state.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {

/// A commit that has begun in the history.
struct BegunCommit {
  checkers::OperationId operation{};
  std::string group;
  client::Offsets offsets;
  bool after_healing = false;

  void complete(RunState& state, checkers::Outcome outcome, std::string_view error) const;
};

checkers::Outcome history_outcome(const client::ClientResult<>& result);

class Member {
 public:
  struct Work {
    std::function<void(const std::vector<client::ConsumerRecord>&)> process;  // what a poll has returned, which may be nothing
    std::function<void()> before_revoking;
    std::function<void()> beside{};  // runs in a fiber of its own while the member is in its group; may be empty
  };

  Member(Env& env, RunState& state, const Members& spec, const ClientTimes& times, MemberLife& life);

  /// Returns when the group owes nothing any more.
  void run(const Work& work);

  // For the work.

  client::GroupConsumer& consumer() { return *consumer_; }
  const ClientTimes& times() const { return times_; }
  RandomStream stream(std::string_view name) const { return source_.stream(name); }
  /// When a call to a coordinator that begins now is given up.
  Time deadline() const;
  /// Suspends for a time of that range.
  void rest(const Range<Duration>& time);
  /// The same, but not after the workload, when the group has to catch up.
  void spend(const Range<Duration>& time);
  /// Whether a commit of the present positions would pay something that the group owes.
  bool can_pay() const;
  /// Of the present positions.
  BegunCommit begin_commit();
  client::ClientResult<client::Offsets> fetch_offsets(const client::PartitionSet& partitions);
  /// An error that no fault explains is a surprise. Returns: its text; empty if there is none.
  std::string note(const client::ClientResult<>& result);

 private:
  bool is_done() const;
  client::ConsumerConfig consumer_config() const;
  client::GroupConfig draw_config();
  void stay(const Work& work);
  client::ClientResult<client::Places> find_places(const client::PartitionSet& partitions);
  void recover(const client::PartitionError& failed);
  std::vector<checkers::LogRecord> listed(const client::PartitionSet& partitions, const client::Offsets& offsets = {});
  void record(checkers::OperationKind kind, const std::vector<checkers::LogRecord>& partitions);
  void record_owned(const client::PartitionSet& partitions, std::int32_t generation);

  // Constant after construction.
  Env& env_;
  RunState& state_;
  const Members& spec_;
  const ClientTimes times_;
  MemberLife& life_;
  const RandomSource source_;
  const std::vector<std::string> topics_;
  // Volatile.
  RandomStream pauses_;
  RandomStream stays_;
  std::uint64_t joins_ = 0;
  bool cancelled_ = false;
  client::GroupConsumer* consumer_ = nullptr;  // during a stay
};

}  // namespace faultline::harness
