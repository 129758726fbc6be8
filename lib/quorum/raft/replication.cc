// Implements the leader's side of log replication (section 5.3 of the paper).
//
// send_to() decides what each node gets next. It is called with Send::news after any event that may
// allow sending, and with Send::heartbeat when a heartbeat is due. A heartbeat refers to the last
// entry sent. If entries were lost, the receiver rejects the heartbeat and the leader probes again.
//
// Leaders push entries, several messages deep. Pulling (KIP-595) would bring a commit to followers
// one fetch later, or need parked fetches. Partitions do pull, because their fetch path exists
// anyway.
#include <algorithm>

#include "base/check.h"
#include "quorum/catalog/probes.h"
#include "quorum/raft/core.h"

namespace faultline::raft {

void Core::leader_timed_out(Leader& leader) {
  if (now_ >= quorum_lost_at(leader)) {
    reachable(probes::quorum_lost);
    become_follower(std::nullopt);
    return;
  }
  if (leader.transfer && now_ >= leader.transfer->deadline) leader.transfer.reset();
  if (now_ < leader.heartbeat_at) return;
  leader.heartbeat_at = after(now_, config_.heartbeat_interval);
  forget_silent_observers(leader);
  send_to_all(Send::heartbeat);
}

void Core::send_to_all(Send what) {
  for (auto& [key, peer] : std::get<Leader>(role_).peers) send_to(key, peer, what);
}

void Core::send_to(const ReplicaKey& key, Progress& peer, Send what) {
  const bool transferring = std::holds_alternative<Transferring>(peer.state);
  if (!transferring && before(peer.next) < log_.base().index) begin_transfer_of_snapshot(peer);
  if (auto* probe = std::get_if<Probe>(&peer.state)) {
    if (probe->asked && what == Send::news) return;
    probe->asked = true;
    send_append(key, peer, log_.last().index);
  } else if (auto* replicating = std::get_if<Replicate>(&peer.state)) {
    replicate(key, peer, *replicating, what);
  } else {
    transfer_snapshot(key, std::get<Transferring>(peer.state), what);
  }
}

void Core::replicate(const ReplicaKey& key, Progress& peer, Replicate& state, Send what) {
  bool sent_entries = false;
  while (peer.next <= log_.last().index && state.inflight.size() < config_.max_inflight_appends) {
    const Index end = send_append(key, peer, log_.last().index);
    state.inflight.push_back(end);
    peer.next = next_after(end);
    sent_entries = true;
  }
  // A new commit index gets its own message, because brokers wait for it.
  const bool has_unsent_commit = peer.commit_sent < commit_;
  if (!sent_entries && (what == Send::heartbeat || has_unsent_commit))
    send_append(key, peer, before(peer.next));
}

/// Sends as many entries as fit, from peer.next up to `last`. Returns the last index that was sent.
Index Core::send_append(const ReplicaKey& key, Progress& peer, Index last) {
  const Index previous = before(peer.next);
  AppendRequest request;
  request.previous = {*log_.term_at(previous), previous};
  if (peer.next <= last) request.entries = log_.read(peer.next, last, config_.max_append_bytes);
  request.commit = commit_;
  request.read_round = std::get<Leader>(role_).read_round;
  const Index end = previous + static_cast<std::int64_t>(request.entries.size());
  peer.commit_sent = commit_;
  send(key, std::move(request));
  return end;
}

/// Records that a node has responded in this term. Returns nullptr if this leader does not
/// replicate to the node.
Progress* Core::heard_from(const ReplicaKey& peer, std::uint64_t read_round) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return nullptr;
  const auto it = leader->peers.find(peer);
  if (it == leader->peers.end()) return nullptr;
  Progress& progress = it->second;
  progress.heard = now_;
  progress.read_round = std::max(progress.read_round, read_round);
  return &progress;
}

/// Returns whether the node can continue with log entries after this snapshot. If the start of the
/// log has advanced meanwhile, the node needs a newer snapshot.
bool Core::knows_enough(const Progress& peer, Index received) const {
  const auto* transferring = std::get_if<Transferring>(&peer.state);
  return transferring == nullptr ||
         received >= std::min(log_.base().index, transferring->snapshot.last.index);
}

void Core::on(const ReplicaKey& from, const AppendAccepted& reply) {
  Progress* peer = heard_from(from, reply.read_round);
  if (peer == nullptr || reply.received > log_.last().index) return;

  peer->votes_only = reply.votes_only;
  if (reply.durable > peer->match) peer->doubted_since = 0;
  peer->match = std::max(peer->match, reply.durable);
  peer->next = std::max(peer->next, next_after(peer->match));

  if (auto* replicating = std::get_if<Replicate>(&peer->state)) {
    while (!replicating->inflight.empty() && replicating->inflight.front() <= reply.received)
      replicating->inflight.pop_front();
    peer->next = std::max(peer->next, next_after(reply.received));
  } else if (knows_enough(*peer, reply.received)) {
    peer->state = Replicate();
    peer->next = next_after(std::max(peer->match, reply.received));
  }

  try_commit();
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return;
  send_to(from, *peer, Send::news);
  drive_transfer(*leader);
  finish_read_round(*leader);
}

/// Returns whether a follower has lost acknowledged entries and needs them again. A rejection of
/// such entries is usually just a stale, reordered message. So the leader starts a new read round,
/// and treats the loss as real only if the follower rejects them again in that round or later.
bool Core::has_lost_entries(Progress& peer, const AppendRejected& reply) {
  if (reply.previous == Index() || reply.previous > peer.match) return false;
  if (peer.doubted_since == 0) peer.doubted_since = ++std::get<Leader>(role_).read_round;
  return reply.read_round >= peer.doubted_since;
}

void Core::on(const ReplicaKey& from, const AppendRejected& reply) {
  Progress* peer = heard_from(from, reply.read_round);
  if (peer == nullptr) return;
  if (has_lost_entries(*peer, reply)) {
    peer->match = Index();
    peer->doubted_since = 0;
  }

  const bool probing = std::holds_alternative<Probe>(peer->state);
  // A reply is late if `previous` is acknowledged, is not below `next`, or is not the probed index.
  const bool late = reply.previous <= peer->match || reply.previous >= peer->next ||
                    (probing && reply.previous != before(peer->next));
  if (!late && !std::holds_alternative<Transferring>(peer->state)) {
    const Position bound{reply.hint.term, std::min(reply.hint.index, before(reply.previous))};
    const Index common =
        bound.index < log_.base().index ? bound.index : log_.last_not_after(bound).index;
    peer->next = next_after(std::max(peer->match, common));
    peer->state = Probe();
    send_to(from, *peer, Send::news);
  }

  finish_read_round(std::get<Leader>(role_));
}

/// This message comes from an observer, or from a voter that does not hear from this leader.
void Core::on(const ReplicaKey& from, const Observe& observe) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) {
    send(from, LeaderHint{.leader = leader_heard()});
    return;
  }

  const auto [it, added] = leader->peers.try_emplace(from);
  Progress& peer = it->second;
  if (added || !voters().contains(from)) peer.heard = now_;
  if (!std::holds_alternative<Transferring>(peer.state)) {
    peer.next = std::max(next_after(peer.match),
                         next_after(std::min(observe.last.index, log_.last().index)));
    peer.state = Probe();
  }
  send_to(from, peer, Send::heartbeat);
}

}  // namespace faultline::raft
