// Handles proposals and decides when they are committed (section 5.4.2 of the Raft paper).
//
// An entry is committed when it is durable on a majority of the current voters. The leader counts
// only if the entry is on its own disk. Replicas are counted only for an entry of the leader's own
// term. Committing that entry commits all earlier entries.

#include "base/check.h"
#include "quorum/catalog/bugs.h"
#include "quorum/catalog/probes.h"
#include "quorum/raft/core.h"

namespace faultline::raft {

void Core::on(const Propose& propose) {
  ENSURE(!propose.commands.empty());
  const auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return outcome(Rejection::not_leader);
  if (leader->transfer) return outcome(Rejection::transferring);
  const Index first = next_after(log_.last().index);
  for (const Slice& command : propose.commands) append(Command{command});
  appended_since(first);
}

void Core::appended_since(Index first) {
  effects_.proposal =
      ProposalOutcome{.rejection = Rejection::none, .first = {term(), first}, .last = log_.last()};
  send_to_all(Send::news);
}

/// Returns the greatest index up to which the log is durable on a majority of the voters.
Index Core::durable_on_majority(const Leader& leader) const {
  const Index own = durability_.log_end();
  return voters().reached_by_majority([&](const Voter& voter) {
    return voter.key == self_ ? own : leader.peers.at(voter.key).match;
  });
}

void Core::try_commit() {
  auto& leader = std::get<Leader>(role_);
  const Index index = durable_on_majority(leader);

  if (index <= commit_) return;
  bool of_this_term = log_.term_at(index) == term();
  if (!of_this_term) reachable(probes::older_term_on_majority);
  // Known bug: a later leader without the entry can still be elected, and overwrite it.
  if (bug(bugs::raft_figure_8)) of_this_term = true;
  if (!of_this_term) return;

  commit_to(index);
  send_to_all(Send::news);
  // With fewer voters, the responses so far may already form a majority.
  finish_read_round(leader);
  begin_read_round(leader);
  leave_if_removed();
}

void Core::commit_to(Index index) {
  ENSURE(index <= log_.last().index);
  for (; commit_ < index; ++commit_) effects_.apply.push_back(log_.at(next_after(commit_)));
  if (commit_ > known_commit_.at.index) note_commit();
}

void Core::note_commit() {
  known_commit_ = {.at = {*log_.term_at(commit_), commit_}, .term = term()};
  effects_.writes.commit = known_commit_;
}

/// A leader that is not one of the committed voters resigns (thesis 4.2.2).
void Core::leave_if_removed() {
  if (is_voter() || voters_.changed_at() > commit_) return;
  reachable(probes::removed_leader_resigns);
  const std::optional<ReplicaKey> next = successor(std::get<Leader>(role_), {});
  if (next) send(*next, TimeoutNow());
  become_follower(std::nullopt);
}

}  // namespace faultline::raft
