// The clients of [[share_group]]. They write the history of checkers/share_history.h.
//
// Members accept, release, reject and renew records, or keep them until their locks have expired.
// An observer, which no fault hits, records the leaders and each group's progress. After the final
// reads, the groups drain: members accept everything, until the lag is 0 or nothing comes any more.
#pragma once

#include <deque>
#include <string>
#include <string_view>

#include "checkers/share_history.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

class RetryingAdmin;
class ShareLedger;
struct ShareMemberLife;

inline constexpr std::string_view share_observer_name = "share-observer";
inline constexpr Duration share_fetch_wait = 200ms;

/// Requires: `spec` is an element of the run's share_groups.
checkers::ShareGroupHistory& history_of(RunState& state, const ShareGroup& spec);
inline std::string dead_letter_topic(const ShareGroup& spec) { return "dlq." + spec.name; }

/// Makes the topic of its dead letters, and sets the group's settings. See Workload::set_up().
bool set_up_share_group(RetryingAdmin& admin, RunState& state, const ShareGroup& spec);
/// Returns whether the coordinators' log may lose committed records, and with them delivery state.
bool may_lose_share_state(const RunState& state);

/// Returns how long a drain waits for the next record.
Duration drain_timeout(const RunState& state, const ShareGroup& spec);

/// These programs return after the drain.
void run_share_member(Env& env, RunState& state, ShareLedger& ledger, ShareMemberLife& life);
void run_share_observer(Env& env, RunState& state, std::deque<ShareLedger>& ledgers);

}  // namespace faultline::harness
