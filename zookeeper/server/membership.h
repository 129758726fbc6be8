// The leader keeps the quorum's voters equal to the participants in /zookeeper/config. It changes
// one voter at a time, which makes the change safe in Raft. The same mechanism handles a reconfig,
// a rolling restart with a different zoo.cfg, and a server that comes back with an empty disk.
#pragma once

#include "zookeeper/server/config.h"
#include "zookeeper/server/member_files.h"
#include "zookeeper/server/replica.h"

namespace faultline::zookeeper {

/// Makes the next change, if one is due. Suspends while it checks the address of a new voter,
/// and while the voters respond to a change.
/// Requires: replica.is_active_leader().
void reconcile_members(Replica& replica, const ServerConfig& config, const MemberFiles& files,
                       const Clock& clock);

/// Returns whether a majority of the participants of `members` answers this server now. A list of
/// the servers that were heard lately still has one that has just crashed. Suspends.
bool majority_answers(Tasks& tasks, quorum::Node& node, const Members& members);

/// Returns `members` with the addresses that the quorum's log has for the voters, which differ
/// after a move or a restore on other machines. If no voter is left at its old address, the members
/// without a vote get their lines from `in_file`, the leader's zoo.cfg. Pure.
Members at_current_addresses(const Members& members, const raft::VoterSet& voters,
                             const Members& in_file);

/// Whether this server is a participant that the leader has not made a voter yet.
bool waits_for_vote(const Replica& replica, const ServerConfig& config);

/// Whether the committed voters are the participants of `members`.
bool has_voters_of(const raft::Core& core, const Members& members);

}  // namespace faultline::zookeeper
