// MemberChanges decides for one process of a member when and how it changes its topics, its pattern
// and its assignor, and keeps the member's seat in the roster true. It never suspends.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/client/consumer/membership.h"
#include "harness/systems/kafka/clients/group_roster.h"
#include "harness/systems/kafka/clients/workload_state.h"

namespace faultline::harness {

/// Returns a regular expression that matches exactly `topics`, which may be none.
std::string pattern_of(const std::vector<std::string>& topics);

class MemberChanges {
 public:
  /// `first_topics` apply to the node's first process. One that `follows_steps` samples no change.
  MemberChanges(const WorkloadState& state, const Members& spec, GroupRoster& roster,
                const std::string& node, std::vector<std::string> first_topics, RandomStream random,
                bool follows_steps);
  MemberChanges(const MemberChanges&) = delete;
  MemberChanges& operator=(const MemberChanges&) = delete;
  ~MemberChanges() { leave(); }

  /// Returns the subscription of a membership that begins. It may differ from the last one.
  client::Subscription join(GroupProtocol protocol);
  /// Returns the new subscription if a change is due. Call it before each poll.
  std::optional<client::Subscription> next(bool is_joined);
  /// Makes the change that a step states. Returns: the new subscription of a live member.
  std::optional<client::Subscription> choose(MemberChoice choice);
  void note_owned(const client::PartitionSet& owned) { seat_.owned = owned; }
  void leave();

  const MemberChoice& choice() const { return seat_.choice; }
  /// Returns the topics of the last subscription, also those that its pattern matches.
  const std::vector<std::string>& topics() const { return seat_.topics; }
  bool may_leave() const { return !roster_.is_held; }
  bool has_verdict() const { return roster_.has_verdict; }

 private:
  bool has_patterns() const { return seat_.protocol == GroupProtocol::consumer; }
  bool samples_changes() const { return !follows_steps_ && !state_.stopping; }
  std::vector<std::string> other_topics(const std::vector<std::string>& topics);
  void change(SubscriptionChange what);
  void choose_all_topics();
  client::Subscription announce(MemberChoice& choice);

  // These members never change.
  const WorkloadState& state_;
  const Members& spec_;
  const std::vector<std::string> all_topics_;
  const bool follows_steps_;
  GroupRoster& roster_;
  GroupRoster::Seat& seat_;
  // These members change, and exist only in memory.
  RandomStream random_;
  Time next_change_ = no_deadline;
  bool has_provisional_topics_ = false;  // See join().
};

}  // namespace faultline::harness
