// Handles incoming appends (section 5.3 of the Raft paper).
//
// Entries that match are skipped, so that late and repeated messages do not truncate the log.
// Entries that contradict the leader's are truncated, but never below the commit index: that would
// mean that the protocol is broken, and the node stops. Only entries that a sync has covered are
// acknowledged.
#include <fmt/format.h>

#include <algorithm>

#include "base/check.h"
#include "quorum/catalog/bugs.h"
#include "quorum/catalog/probes.h"
#include "quorum/raft/core.h"

namespace faultline::raft {

/// Follows the sender, which leads this term. Returns nullptr if the term has two leaders, in which
/// case the core has failed.
Follower* Core::follow(const ReplicaKey& leader, std::uint64_t read_round) {
  if (this->leader() && *this->leader() != leader) {
    fail(fmt::format("two leaders: {} and {}", to_string(*this->leader()), to_string(leader)));
    return nullptr;
  }

  leaderless_terms_ = 0;
  hurry_until_.reset();
  if (!this->leader()) become_follower(leader);
  auto& follower = std::get<Follower>(role_);
  follower.heard = now_;
  follower.deadline = sample_follower_deadline(true);
  asked_ = leader.node;
  last_followed_ = HeardLeader{leader.node, now_};
  follower.read_round = std::max(follower.read_round, read_round);
  return &follower;
}

void Core::on(const ReplicaKey& from, AppendRequest& request) {
  Follower* follower = follow(from, request.read_round);
  if (follower == nullptr) return;
  if (!skip_discarded(request)) return;
  if (!log_.has(request.previous)) {
    const Position hint = log_.last_not_after(request.previous);
    send(from,
         AppendRejected{
             .previous = request.previous.index, .hint = hint, .read_round = follower->read_round});
    return;
  }

  const Index end = request.previous.index + static_cast<std::int64_t>(request.entries.size());
  if (!accept_entries(request.entries, end)) return;
  follower->received = std::max(follower->received, end);
  commit_to(std::min(request.commit, end));
  respond_to_leader();
}

/// Skips entries that a snapshot here covers: they are committed, and so the same as the leader's.
/// Returns: false if the entries after them have a lower term, which no leader sends.
bool Core::skip_discarded(AppendRequest& request) const {
  const Position& base = log_.base();
  if (request.previous.index >= base.index) return true;
  std::erase_if(request.entries, [&](const Entry& entry) { return entry.at.index <= base.index; });
  request.previous = base;
  return request.entries.empty() || request.entries.front().at.term >= base.term;
}

/// Appends the entries that the log lacks, after truncating any that conflict. Returns false if
/// that would remove committed entries.
bool Core::accept_entries(std::vector<Entry>& entries, Index end) {
  const bool overtaken = !entries.empty() && end < log_.last().index;
  if (overtaken) reachable(probes::append_overtaken);
  // Known bug: the end of a delayed append is mistaken for the end of the leader's log.
  if (bug(bugs::redpanda_17731) && overtaken && !truncate_after(end)) return false;

  const auto news =
      std::ranges::find_if_not(entries, [this](const Entry& entry) { return log_.has(entry.at); });
  if (news == entries.end()) return true;
  if (news->at.index <= log_.last().index && !truncate_after(before(news->at.index))) return false;
  std::for_each(news, entries.end(), [this](Entry& entry) { append_to_log(std::move(entry)); });
  return true;
}

/// Returns false if the truncation would remove committed entries.
bool Core::truncate_after(Index index) {
  if (index < commit_) {
    fail(fmt::format("asked to truncate to {}, but {} is committed", index.value(),
                     commit_.value()));
    return false;
  }

  reachable(probes::entries_truncated);
  if (voters_.changed_at() > index) reachable(probes::voter_change_truncated);
  write_sequence();
  effects_.writes.truncate_to = index;
  log_.truncate_to(index);
  voters_.truncate_to(index);
  durability_.truncated_to(index);
  lineage_ = std::make_shared<Lineage>(lineage_up_to(*lineage_, log_.last()));

  // Only a leader with an older software version, which sends no history, can cause this case.
  if (known_commit_.at.index > index) note_commit();
  auto& follower = std::get<Follower>(role_);
  follower.received = std::min(follower.received, index);
  return true;
}

/// Tells the leader how far the logs match, and how much of the matching part is durable. The
/// response is delayed until this node's term is durable.
void Core::respond_to_leader() {
  auto& follower = std::get<Follower>(role_);
  follower.must_respond = !durability_.hard_state_durable();
  if (follower.must_respond) return;
  follower.acknowledged = std::min(follower.received, durability_.log_end());
  send(*follower.leader, AppendAccepted{.received = follower.received,
                                        .durable = follower.acknowledged,
                                        .read_round = follower.read_round,
                                        .votes_only = config_.votes_only});
}

void Core::follower_persisted(Follower& follower) {
  if (!durability_.hard_state_durable()) return;
  if (follower.pending_vote) {
    send(*follower.pending_vote,
         VoteReply{.kind = VoteKind::real, .granted = true, .leader = std::nullopt});
    follower.pending_vote.reset();
  }
  const bool news = std::min(follower.received, durability_.log_end()) > follower.acknowledged;
  if (follower.leader && (follower.must_respond || news)) respond_to_leader();
}

void Core::ask_to_be_served(const ReplicaKey& node) {
  send(node, Observe{.last = log_.last()});
  if (!may_lead() && !leader()) std::get<Follower>(role_).deadline = next_search();
}

void Core::on(const ReplicaKey& from, const LeaderHint& hint) {
  // A hint from the leader itself means that it no longer leads: it has resigned or restarted.
  if (leader() == from) may_lead() ? on(LeaderDeparted{}) : become_follower(std::nullopt);
  if (!hint.leader || *hint.leader == self_ || *hint.leader == from || leader_heard()) return;
  ask_to_be_served(*hint.leader);
}

}  // namespace faultline::raft
