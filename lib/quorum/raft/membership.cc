// Adds or removes one voter at a time (thesis 4.1 to 4.3, KIP-853), and checks whether a majority
// of voters still responds.
//
// If two voter sets differ by one change, their majorities overlap. If they differ by two changes,
// their majorities may not overlap. So there is only one change at a time, and none before an entry
// of the leader's own term is committed. Otherwise an earlier leader's change could still come back
// (Ongaro, raft-dev, 2015).
#include <algorithm>

#include "base/check.h"
#include "quorum/catalog/bugs.h"
#include "quorum/catalog/probes.h"
#include "quorum/raft/core.h"

namespace faultline::raft {
namespace {

/// Returns whether so many of the replaced voters vote again that the rest cannot form a majority.
/// The old quorum is gone for good then, even if those voters are removed later.
bool has_absorbed(const VoterSet& voters, const VoterSet& replaced) {
  const auto absent = std::ranges::count_if(
      replaced, [&](const Voter& old) { return voters.find(old.key.node) == nullptr; });
  return voters.size() > 1 && static_cast<std::size_t>(absent) < replaced.majority();
}

}  // namespace

Rejection Core::may_change_voters() const {
  const auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return Rejection::not_leader;
  if (leader->transfer) return Rejection::transferring;
  if (voters_.changed_at() > commit_) return Rejection::change_in_progress;
  if (bug(bugs::raft_single_server_change)) return Rejection::none;
  if (commit_ < leader->first) return Rejection::term_not_committed;
  return Rejection::none;
}

void Core::change_voters(VoterSet voters) {
  const Index first = next_after(log_.last().index);
  reachable(probes::voters_change);
  append(VotersChanged{std::move(voters)});
  track_voters();
  appended_since(first);
}

void Core::on(const AddVoter& add) {
  const Rejection rejection = may_change_voters();
  if (rejection != Rejection::none) return outcome(rejection);
  if (voters().find(add.voter.key.node) != nullptr) return outcome(Rejection::already_voter);

  auto& peers = std::get<Leader>(role_).peers;
  const auto peer = peers.find(add.voter.key);
  if (peer != peers.end() && peer->second.votes_only) return outcome(Rejection::votes_only);
  // A new voter that lags would block commits until it has caught up (thesis 4.2.1).
  const bool caught_up = peer != peers.end() && peer->second.match >= commit_;
  if (!caught_up || !has_responded_since_asked(peer->first, peer->second))
    return outcome(Rejection::not_caught_up);
  change_voters(voters().with(add.voter));
}

/// Returns whether the observer has responded since its promotion was requested, and probes it if
/// necessary. This avoids promoting a node that has just died. As one of only two voters, it would
/// block all commits, including its own removal.
bool Core::has_responded_since_asked(const ReplicaKey& key, Progress& peer) {
  // This is the second part of the known bug. It skips the wait, because a leader that waits would
  // rarely change the voters before it has committed in its term.
  if (bug(bugs::raft_single_server_change)) return true;

  const bool responded = peer.to_vote_since != 0 && peer.read_round >= peer.to_vote_since;
  const bool was_lately = now_ < after(peer.to_vote_asked, config_.election_timeout);
  if (responded && was_lately) {
    peer.to_vote_since = 0;
    return true;
  }

  if (!was_lately || peer.to_vote_since == 0) {
    peer.to_vote_since = ++std::get<Leader>(role_).read_round;
    peer.to_vote_asked = now_;
    send_to(key, peer, Send::heartbeat);
  }
  return false;
}

void Core::on(const RemoveVoter& remove) {
  const Rejection rejection = may_change_voters();
  if (rejection != Rejection::none) return outcome(rejection);
  if (!voters().contains(remove.voter)) return outcome(Rejection::not_a_voter);
  if (voters().size() == 1) return outcome(Rejection::last_voter);
  // The new voter set takes effect at once. If a majority of it does not respond, no leader can be
  // elected to correct the mistake.
  const VoterSet left = voters().without(remove.voter);
  if (!majority_responds(left)) return outcome(Rejection::majority_silent);
  if (!any_may_lead(left)) return outcome(Rejection::none_would_lead);
  change_voters(left);
}

void Core::on(const ChangeAddresses& change) {
  ENSURE(std::ranges::equal(change.voters, voters(), {}, &Voter::key, &Voter::key));
  const Rejection rejection = may_change_voters();
  if (rejection != Rejection::none) return outcome(rejection);
  change_voters(change.voters);
}

// A recovery appends the first entry of a term, and then the new voter set. Recovering a sole voter
// again replaces no other node.
const VoterSet& Core::replaced_up_to(Index index) const {
  const VoterSet* replaced = &snapshot_.replaced_voters;
  Index since = snapshot_.last.index;
  for (const auto& start : lineage_->terms) {
    if (start.at.index <= since || start.at.index > index || !start.leader.is_of_recovery())
      continue;
    const VoterSet& before = voters_.at(start.at.index);
    const auto* const recovered = std::get_if<NewLeader>(&log_.at(start.at.index).body);
    if (before.size() == 1 && before.find(recovered->node) != nullptr) continue;
    replaced = &before;
    since = start.at.index;
  }

  static const VoterSet none;
  for (Index at = next_after(since); at <= index && !replaced->empty(); at = next_after(at)) {
    const auto* const change = std::get_if<VotersChanged>(&log_.at(at).body);
    if (change != nullptr && has_absorbed(change->voters, *replaced)) return none;
  }
  return *replaced;
}

bool Core::responds(const Voter& voter) const {
  if (voter.key == self_) return true;
  const Progress& peer = std::get<Leader>(role_).peers.at(voter.key);
  return peer.match > Index() && now_ < after(peer.heard, config_.election_timeout);
}

bool Core::majority_responds(const VoterSet& voters) const {
  const auto responding =
      std::ranges::count_if(voters, [this](const Voter& voter) { return responds(voter); });
  return static_cast<std::size_t>(responding) >= voters.majority();
}

/// Returns whether any responsive node in `voters` may become the leader.
bool Core::any_may_lead(const VoterSet& voters) const {
  const auto& peers = std::get<Leader>(role_).peers;
  return std::ranges::any_of(voters, [&](const Voter& voter) {
    return voter.key == self_ || (responds(voter) && !peers.at(voter.key).votes_only);
  });
}

/// Makes the leader replicate to every voter. A removed voter becomes an observer, so it still
/// learns of its removal.
void Core::track_voters() {
  auto& leader = std::get<Leader>(role_);
  for (const Voter& voter : voters()) {
    if (voter.key == self_) continue;
    const auto [it, added] = leader.peers.try_emplace(voter.key);
    if (!added) continue;
    it->second.next = next_after(log_.last().index);
    it->second.heard = now_;
  }
}

/// Returns the time at which the leader must resign unless more voters respond (check quorum:
/// thesis 6.2, KIP-595).
Time Core::quorum_lost_at(const Leader& leader) const {
  // Known bug: a leader that is isolated together with some clients stays the leader forever and
  // commits nothing.
  if (bug(bugs::kafka_15489)) return no_deadline;
  const Time heard = voters().reached_by_majority([&](const Voter& voter) {
    return voter.key == self_ ? no_deadline : leader.peers.at(voter.key).heard;
  });
  return after(heard, config_.check_quorum_timeout());
}

void Core::forget_silent_observers(Leader& leader) {
  std::erase_if(leader.peers, [this](const auto& entry) {
    return !voters().contains(entry.first) &&
           now_ >= after(entry.second.heard, config_.observer_timeout());
  });
}

}  // namespace faultline::raft
