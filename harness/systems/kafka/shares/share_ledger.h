// What the members of one share group and their operator keep together across restarts: the group's
// part of the history, and the phase that the group is in.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "checkers/share_history.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

struct GroupRoster;
class StepInbox;

/// The state of a member's node that survives its restarts.
struct ShareMemberLife {
  std::string node;
  std::uint64_t starts = 0;
  std::optional<std::int32_t> process{};  // That of its last start.
  std::size_t first_request = 0;          // No earlier request of the history is of that process.
  std::uint64_t accepted = 0;             // The records that it has accepted before the healing.
  StepInbox* steps = nullptr;             // If it is set, the node does only what steps tell it.
  GroupRoster* roster = nullptr;          // It is set if the member's table has `changes`.
};

class ShareLedger {
 public:
  enum class Phase : std::uint8_t { working, draining, drained };

  /// Enters the group into the history. Requires: the scenario's earlier groups have a ledger.
  ShareLedger(RunState& state, const ShareGroup& spec);

  const ShareGroup& spec() const { return spec_; }
  checkers::ShareGroupHistory& history() const;

  /// Enters the partitions that the group's topics have now into its history. A topic that was made
  /// again has new ones.
  void note_partitions();
  /// Notes that the group had not skipped `offset`. This matters for one that starts at the end.
  void note_start(checkers::PartitionIndex partition, std::int64_t offset);
  /// Call it before `partition` is added. A group that reads its topic by now must start it at 0.
  void note_added_partition(const TopicPartition& partition);
  void note_fault(const ShareMemberLife& member, checkers::ShareMemberEvent::Kind kind);

  Phase phase() const { return phase_; }
  void enter(Phase phase) { phase_ = phase; }
  /// The members stay away while the operator rewinds the group.
  bool must_be_empty() const { return must_be_empty_; }
  void demand_emptiness(bool is_demanded) { must_be_empty_ = is_demanded; }

  /// Notes that a member has received a record.
  void note_delivery() { delivered_at_ = state_.now(); }
  Time delivered_at() const { return delivered_at_; }
  /// Notes a start offset that the coordinator has reported.
  void note_progress(const TopicPartition& partition, std::int64_t start);
  /// Returns when a start offset last rose in the drain.
  Time advanced_at() const { return advanced_at_; }

  void note_error(std::string text) { last_error_ = std::move(text); }
  const std::string& last_error() const { return last_error_; }

 private:
  checkers::ShareSubscription& subscription_of(checkers::PartitionIndex partition);

  // These members never change.
  RunState& state_;
  const ShareGroup& spec_;
  // These members change, and exist only in memory.
  std::map<checkers::PartitionIndex, std::size_t> subscriptions_;  // Their places in the history.
  Phase phase_ = Phase::working;
  bool must_be_empty_ = false;
  Time delivered_at_{};
  std::map<TopicPartition, std::int64_t> drained_to_;
  Time advanced_at_{};
  std::string last_error_;
};

}  // namespace faultline::harness
