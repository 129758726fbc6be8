// The clients of [[share_group]]. They write the history of checkers/share_history.h.
//
// Members accept, release, reject and renew records, or keep them until their locks have expired.
// An observer, which no fault hits, records the leaders and each group's progress. After the final
// reads, the groups drain: members accept everything, until the lag is 0 or nothing comes any more.
#pragma once

#include <string>
#include <string_view>

#include "checkers/share_history.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

inline constexpr std::string_view share_observer_name = "share-observer";
inline constexpr Duration share_fetch_wait = 200ms;

/// Enters the groups and their settings into the history and the ledger.
void add_share_groups(RunState& state);
/// Requires: `spec` is an element of the run's share_groups.
checkers::ShareGroupHistory& history_of(RunState& state, const ShareGroup& spec);
inline std::string dead_letter_topic(const ShareGroup& spec) { return "dlq." + spec.name; }

/// Makes one attempt to set the group's settings. It succeeds once all brokers know them. Suspends.
client::ClientResult<> configure_share_group(Env& env, RunState& state, const ShareGroup& spec);
/// Call it before `partition` is added. A group that reads its topic by now must start it at 0.
void note_added_partition(RunState& state, const TopicPartition& partition);
/// Notes that the group had not skipped `offset`. This matters for one that starts at the end.
void note_share_start(RunState& state, const ShareGroup& spec, checkers::PartitionIndex partition,
                      std::int64_t offset);
/// Enters the partitions that the group's topics have now into its history. A topic that was made
/// again has new ones.
void note_share_partitions(RunState& state, const ShareGroup& spec);
/// Returns whether the coordinators' log may lose committed records, and with them delivery state.
bool may_lose_share_state(const RunState& state);
/// Records a fault of `node`, if that is a member of a share group.
void note_share_member(RunState& state, const std::string& node,
                       checkers::ShareMemberEvent::Kind kind);

/// Returns how long a drain waits for the next record.
Duration drain_timeout(const RunState& state, const ShareGroup& spec);

/// These programs return after the drain.
void run_share_member(Env& env, RunState& state, const ShareGroup& spec, MemberLife& life);
void run_share_observer(Env& env, RunState& state);

}  // namespace faultline::harness
