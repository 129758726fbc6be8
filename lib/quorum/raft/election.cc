// Implements elections (sections 5.2 and 5.4.1 of the Raft paper) with pre-vote (thesis 9.6,
// KIP-996).
//
// Before it raises its term, a voter asks the others whether it would win. A voter says no if it
// has heard from a leader within an election timeout, the shortest time after which a voter stands
// (thesis 4.2.3). So a node that returns from a partition does not end a working leader's term. A
// voter's vote is durable before it responds, and a candidate's own vote is durable before it asks
// for votes.
#include <algorithm>
#include <set>
#include <utility>

#include "base/check.h"
#include "quorum/catalog/bugs.h"
#include "quorum/catalog/probes.h"
#include "quorum/raft/core.h"

namespace faultline::raft {

void Core::become_follower(std::optional<ReplicaKey> leader) {
  if (const auto* led = std::get_if<Leader>(&role_)) {
    refuse_reads(led->reads);
    dismiss_observers(*led);
    last_followed_.reset();
  }
  Follower follower;
  follower.leader = leader;
  follower.heard = now_;
  follower.deadline = sample_follower_deadline(leader.has_value());
  role_ = follower;
}

void Core::adopt_term(Term term) {
  ENSURE(term > this->term());
  set_hard_state({term, std::nullopt});
  ++leaderless_terms_;

  const auto* follower = std::get_if<Follower>(&role_);
  // The deadline counts from when this voter last heard from a leader. Otherwise a candidate
  // without votes could stop other voters from starting an election.
  const std::optional<Time> deadline =
      follower == nullptr ? std::nullopt : std::optional(follower->deadline);
  become_follower(std::nullopt);
  if (deadline && may_lead()) std::get<Follower>(role_).deadline = *deadline;
}

/// Samples a deadline of one to two election timeouts from now, with two adjustments:
/// - The wait grows as terms pass without a leader. Otherwise, on slow disks, each vote could be
///   superseded by the next election before it is durable.
/// - The wait is shorter just after the leader has departed. A voter may have refused its vote only
///   because it had not noticed the departure yet.
Time Core::sample_election_deadline() {
  const Duration least =
      hurries() ? config_.heartbeat_interval
                : config_.election_timeout * (1 << std::clamp(leaderless_terms_ - 2, 0, 3));
  const Duration extra(
      static_cast<Duration::rep>(random_.below(static_cast<std::uint64_t>(least.count()))));
  return after(now_, least + extra);
}

/// Returns the time until which a follower waits for a message from its leader or for a new leader.
/// The time is random, so that the voters do not all start an election at once.
Time Core::sample_follower_deadline(bool has_leader) {
  if (may_lead()) return sample_election_deadline();
  return has_leader ? after(now_, config_.election_timeout) : now_;
}

void Core::election_timed_out() {
  if (!may_lead()) return seek_leader();
  auto* candidate = std::get_if<Candidate>(&role_);
  // The last vote is still being written. Another candidacy would only mean more to write.
  if (!durability_.hard_state_durable()) {
    reachable(probes::vote_outlasts_election);
    (candidate != nullptr ? candidate->deadline : std::get<Follower>(role_).deadline) =
        sample_election_deadline();
    return;
  }

  // After a failed pre-vote, also ask a bootstrap node, because all the voters that this node knows
  // may have been replaced. The current leader will then replicate the new voter set to this node.
  const bool unheard = candidate != nullptr && candidate->kind == VoteKind::pre;
  if (unheard) ask_next_of({config_.bootstrap.begin(), config_.bootstrap.end()});
  begin_prevote();
}

/// The request opens a new connection, which tells the leader that this node is alive.
void Core::on(LeaderLinkLost) {
  if (!leads() && leader()) ask_to_be_served(*leader());
}

/// All followers learn of the departure at the same time. They start elections one after another,
/// in voter order, so that the votes are not split. If the leader is still alive, the voters that
/// still hear from it refuse the pre-vote.
void Core::on(LeaderDeparted) {
  if (leads() || !leader()) return;
  const ReplicaKey departed = *leader();
  hurry_until_ = after(now_, config_.election_timeout);
  become_follower(std::nullopt);
  if (!may_lead()) return;

  const auto ahead = std::ranges::count_if(
      voters(), [&](const Voter& voter) { return voter.key != departed && voter.key < self_; });
  const Duration turn = config_.hurried_interval();
  std::get<Follower>(role_).deadline = after(now_, turn / 4 + ahead * turn);
}

/// Returns the time when an observer without a leader asks the next node.
Time Core::next_search() const {
  return after(now_, hurries() ? config_.hurried_interval() : config_.heartbeat_interval);
}

/// Lets an observer search for the leader. Voters do not know the observers, so they cannot
/// announce a new leader to them. The observer asks each node in turn, and its former leader last
/// (KIP-595: a fetch that times out goes to another bootstrap server). The leader responds by
/// replicating to the observer. Any other node responds with the leader that it knows.
void Core::seek_leader() {
  // A follower that has granted a vote must still send its response.
  const auto* follower = std::get_if<Follower>(&role_);
  if (follower == nullptr || follower->leader) become_follower(std::nullopt);
  std::get<Follower>(role_).deadline = next_search();
  std::set<NodeId> nodes(config_.bootstrap.begin(), config_.bootstrap.end());
  for (const Voter& voter : voters()) nodes.insert(voter.key.node);
  ask_next_of(std::move(nodes));
}

/// Asks the next of these nodes, in turn.
void Core::ask_next_of(std::set<NodeId> nodes) {
  nodes.erase(self_.node);
  if (nodes.empty()) return;
  const auto next = nodes.upper_bound(asked_);
  asked_ = next == nodes.end() ? *nodes.begin() : *next;
  ask_to_be_served({asked_, DirectoryId()});
}

/// Tells the observers that this node does not lead any more, so that they need not wait until they
/// notice. Voters notice soon enough.
void Core::dismiss_observers(const Leader& led) {
  for (const auto& [key, peer] : led.peers) {
    if (!voters().contains(key)) send(key, LeaderHint{.leader = std::nullopt});
  }
}

void Core::begin_prevote() {
  Candidate candidate;
  candidate.kind = VoteKind::pre;
  candidate.asked = true;
  candidate.granted.insert(self_);
  candidate.deadline = sample_election_deadline();
  role_ = std::move(candidate);
  for (const Voter& voter : voters()) {
    if (voter.key != self_)
      send(voter.key, VoteRequest{.kind = VoteKind::pre, .last = log_.last()});
  }
  count_votes();
}

void Core::begin_election() {
  reachable(probes::candidate_stands);
  set_hard_state({term() + 1, self_});
  ++leaderless_terms_;
  Candidate candidate;
  candidate.kind = VoteKind::real;
  candidate.deadline = sample_election_deadline();
  role_ = std::move(candidate);
}

/// Once the candidate's own vote is durable, counts that vote and asks the other voters.
void Core::ask_for_votes() {
  auto& candidate = std::get<Candidate>(role_);
  if (candidate.asked || !durability_.hard_state_durable()) return;
  candidate.asked = true;
  candidate.deadline = sample_election_deadline();
  candidate.granted.insert(self_);
  for (const Voter& voter : voters()) {
    if (voter.key != self_)
      send(voter.key, VoteRequest{.kind = VoteKind::real, .last = log_.last()});
  }
  count_votes();
}

void Core::count_votes() {
  const auto& candidate = std::get<Candidate>(role_);
  std::size_t votes = 0;
  for (const Voter& voter : voters()) votes += candidate.granted.contains(voter.key) ? 1 : 0;
  if (votes < voters().majority()) return;
  if (candidate.kind == VoteKind::pre) {
    begin_election();
  } else {
    become_leader();
  }
}

void Core::become_leader() {
  reachable(probes::controller_elected);
  role_ = Leader();
  auto& leader = std::get<Leader>(role_);
  leaderless_terms_ = 0;
  track_voters();
  leader.first = next_after(log_.last().index);
  leader.heartbeat_at = after(now_, config_.heartbeat_interval);
  append(NewLeader{self_.node, config_.incarnation});
  send_to_all(Send::news);
}

/// Returns the leader of this term if this node has heard from it within one election timeout. This
/// deliberately ignores the node's longer, randomized deadline. With that deadline, a pre-vote
/// could succeed only after a whole majority had timed out.
std::optional<ReplicaKey> Core::leader_heard() const {
  if (leads()) return self_;
  const auto* follower = std::get_if<Follower>(&role_);
  return follower != nullptr && now_ < after(follower->heard, config_.election_timeout)
             ? follower->leader
             : std::nullopt;
}

bool Core::grants(const ReplicaKey& candidate, const VoteRequest& request) const {
  if (request.last < lost_end_ && lacks_lost_entries()) return false;
  const bool up_to_date = request.last >= log_.last();  // See section 5.4.1 of the paper.
  if (request.kind == VoteKind::pre) return up_to_date && !leader_heard();
  if (hard_state_.vote) return *hard_state_.vote == candidate;
  return up_to_date && !leader();
}

/// This node's log need not list the candidate as a voter, because the entry that added the
/// candidate may not have arrived yet (thesis 4.1).
void Core::on(const ReplicaKey& from, const VoteRequest& request) {
  const bool granted = grants(from, request);
  if (request.kind == VoteKind::real && !granted && hard_state_.vote)
    reachable(probes::votes_split);
  if (request.kind == VoteKind::pre || !granted) {
    send(from, VoteReply{.kind = request.kind, .granted = granted, .leader = leader_heard()});
    return;
  }

  if (!hard_state_.vote) {
    reachable(probes::vote_given, from.node.value());
    set_hard_state({term(), from});
    become_follower(std::nullopt);
  }

  bool may_respond = durability_.hard_state_durable();
  // Known bug: a crash loses the vote, and the node then votes for another candidate in the same
  // term.
  if (bug(bugs::raft_vote_not_persisted)) may_respond = true;
  if (may_respond) {
    send(from, VoteReply{.kind = VoteKind::real, .granted = true, .leader = std::nullopt});
  } else if (auto* follower = std::get_if<Follower>(&role_)) {
    follower->pending_vote = from;
  }
}

void Core::on(const ReplicaKey& from, const VoteReply& reply) {
  if (!reply.granted) {
    // If the reply identifies a leader, contact that leader, but keep the current deadline.
    // Otherwise two nodes could tell each other about a dead leader forever. Do this even if this
    // node is no longer a candidate, which usually means that the reply had a later term.
    if (reply.leader && *reply.leader != self_ && !leader_heard()) ask_to_be_served(*reply.leader);
    return;
  }
  auto* candidate = std::get_if<Candidate>(&role_);
  if (candidate == nullptr || candidate->kind != reply.kind) return;
  candidate->granted.insert(from);
  count_votes();
}

}  // namespace faultline::raft
