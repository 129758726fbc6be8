// Implements leadership transfer (thesis 3.10). The leader accepts no proposals while the target
// gets the rest of the log, and then asks the target to stand for election at once. If the target
// is not elected within an election timeout, the leader resumes its work.
#include <utility>

#include "base/check.h"
#include "quorum/raft/core.h"

namespace faultline::raft {

void Core::on(const TransferLeadership& transfer) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return outcome(Rejection::not_leader);
  if (leader->transfer) return outcome(Rejection::transferring);
  const std::optional<ReplicaKey> target =
      transfer.target ? transfer.target : successor(*leader, transfer.leaving);
  if (!target || *target == self_ || !voters().contains(*target))
    return outcome(Rejection::not_a_voter);
  leader->transfer =
      Transfer{.target = *target, .told = false, .deadline = after(now_, config_.election_timeout)};
  outcome(Rejection::none);
  drive_transfer(*leader);
}

void Core::drive_transfer(Leader& leader) {
  if (!leader.transfer || leader.transfer->told || !leader.peers.contains(leader.transfer->target))
    return;
  if (leader.peers.at(leader.transfer->target).match < log_.last().index) return;
  leader.transfer->told = true;
  send(leader.transfer->target, TimeoutNow());
}

/// Returns the voter with the longest matching log among those that are not leaving and may lead.
/// Ties go to the voter that responded last, because in an idle cluster a dead voter's log is as
/// long as the others.
std::optional<ReplicaKey> Core::successor(const Leader& leader,
                                          const std::set<NodeId>& leaving) const {
  std::optional<ReplicaKey> best;
  std::pair<Index, Time> most;
  for (const Voter& voter : voters()) {
    if (voter.key == self_ || leaving.contains(voter.key.node)) continue;
    const Progress& peer = leader.peers.at(voter.key);
    const std::pair has(peer.match, peer.heard);
    if (peer.votes_only || (best && has <= most)) continue;
    best = voter.key;
    most = has;
  }
  return best;
}

void Core::on(const ReplicaKey& from, const TimeoutNow&) {
  if (!may_lead() || leader() != from) return;
  begin_election();
}

}  // namespace faultline::raft
