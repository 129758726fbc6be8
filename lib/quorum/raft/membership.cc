// Adds or removes one voter at a time (thesis 4.1 to 4.3, KIP-853), and checks whether a majority
// of voters still responds.
//
// If two voter sets differ by one change, their majorities overlap. If they differ by two changes,
// their majorities may not overlap. So there is only one change at a time, and none before an entry
// of the leader's own term is committed. Otherwise an earlier leader's change could still come back
// (Ongaro, raft-dev, 2015).
//
// A new voter set takes effect at once. If a majority of it does not run, no leader can be elected
// to correct the mistake. A voter that has just crashed still looks responsive, so the leader
// counts only responses to messages that it has sent after the request.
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
  std::get<Leader>(role_).changes.clear();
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
  if (!caught_up) return outcome(Rejection::not_caught_up);
  // This is the second part of the known bug. It skips the wait, because a leader that waits would
  // rarely change the voters before it has committed in its term.
  if (bug(bugs::raft_single_server_change)) return change_voters(voters().with(add.voter));
  change_voters_once_confirmed(add.voter.key, voters().with(add.voter));
}

void Core::on(const RemoveVoter& remove) {
  const Rejection rejection = may_change_voters();
  if (rejection != Rejection::none) return outcome(rejection);
  if (!voters().contains(remove.voter)) return outcome(Rejection::not_a_voter);
  if (voters().size() == 1) return outcome(Rejection::last_voter);
  const VoterSet left = voters().without(remove.voter);
  // The known bug does not wait before a removal either, and trusts recent responses.
  if (bug(bugs::raft_single_server_change)) {
    const bool responded = left.reached_by_majority(
                               [this](const Voter& voter) { return responds(voter) ? 1 : 0; }) > 0;
    return responded ? change_voters(left) : outcome(Rejection::not_caught_up);
  }
  change_voters_once_confirmed(remove.voter, left);
}

/// Changes to `voters`, which `changed` joins or leaves, if they have responded since the first
/// request for this change. Refuses the change if they have not within an election timeout.
void Core::change_voters_once_confirmed(const ReplicaKey& changed, VoterSet voters) {
  auto& changes = std::get<Leader>(role_).changes;
  const auto [pending, is_new] = changes.try_emplace(changed);
  PendingChange& change = pending->second;
  // A caller has abandoned that request, and its responses are too old for this one.
  const bool is_outdated = !is_new && now_ >= change.deadline &&
                           check_responses(changed, voters, change) == Rejection::none;
  if (is_new || is_outdated) change = ask_for_responses(voters);

  const Rejection rejection = check_responses(changed, voters, change);
  if (rejection == Rejection::none) return change_voters(std::move(voters));

  std::vector<NodeId> silent;
  for (const Voter& voter : voters) {
    if (!has_responded(voter, change)) silent.push_back(voter.key.node);
  }
  if (!silent.empty() && now_ < change.deadline) return outcome(Rejection::awaiting_responses);
  changes.erase(pending);
  effects_.proposal =
      ProposalOutcome{.rejection = rejection, .first = {}, .last = {}, .silent = std::move(silent)};
}

PendingChange Core::ask_for_responses(const VoterSet& voters) {
  auto& leader = std::get<Leader>(role_);
  ++leader.read_round;
  // The present voters are asked too, because reads that are waiting now need this round.
  for (auto& [key, peer] : leader.peers) {
    if (voters.contains(key) || this->voters().contains(key)) send_to(key, peer, Send::heartbeat);
  }
  return {.read_round = leader.read_round, .deadline = after(now_, config_.election_timeout)};
}

bool Core::has_responded(const Voter& voter, const PendingChange& change) const {
  if (voter.key == self_) return true;
  const Progress& peer = std::get<Leader>(role_).peers.at(voter.key);
  return peer.match > Index() && peer.read_round >= change.read_round;
}

/// Returns why the responses so far do not allow the change, or Rejection::none.
Rejection Core::check_responses(const ReplicaKey& changed, const VoterSet& voters,
                                const PendingChange& change) const {
  const auto& peers = std::get<Leader>(role_).peers;
  std::size_t responded = 0;
  bool any_may_lead = false;
  for (const Voter& voter : voters) {
    if (!has_responded(voter, change)) continue;
    ++responded;
    any_may_lead = any_may_lead || voter.key == self_ || !peers.at(voter.key).votes_only;
  }

  const Voter* const added = voters.find(changed);
  if (added != nullptr && !has_responded(*added, change)) return Rejection::new_voter_silent;
  if (responded < voters.majority()) return Rejection::majority_silent;
  return any_may_lead ? Rejection::none : Rejection::none_would_lead;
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
  std::erase_if(leader.changes, [&](const auto& change) {
    return change.first != self_ && !leader.peers.contains(change.first);
  });
}

}  // namespace faultline::raft
