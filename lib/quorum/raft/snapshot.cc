// Implements snapshots (section 7 of the paper). The driver writes the snapshots and holds their
// bytes. The core decides which entries a snapshot replaces, and which nodes get it. One chunk at a
// time is in flight to each receiver. A receiver starts over if it has lost its partial snapshot or
// gets another leader.
#include <algorithm>

#include "base/check.h"
#include "quorum/catalog/probes.h"
#include "quorum/raft/core.h"

namespace faultline::raft {

namespace {

/// After this many chunks without a response, a newer snapshot is sent instead, if there is one.
constexpr int tries_of_a_chunk = 3;

}  // namespace

SnapshotMeta Core::describe_snapshot(Index index, std::uint64_t size_bytes) const {
  ENSURE(index <= commit_);
  ENSURE(index <= durability_.log_end());
  const std::optional<Term> term = log_.term_at(index);
  ENSURE(term.has_value());
  const Position last{*term, index};
  // A snapshot that is written again must keep its earlier description.
  Lineage lineage = last == snapshot_.last ? snapshot_.lineage : lineage_up_to(*lineage_, last);
  return {.last = last,
          .voters = voters_.at(index),
          .size_bytes = size_bytes,
          .lineage = std::move(lineage),
          .replaced_voters = replaced_up_to(index)};
}

/// A snapshot is ignored if a newer one was installed meanwhile.
void Core::on(const SnapshotTaken& taken) {
  const Index index = taken.snapshot.last.index;
  if (index <= snapshot_.last.index) return;
  ENSURE(index <= commit_);
  ENSURE(taken.discard_to <= index);
  snapshot_ = taken.snapshot;
  if (taken.discard_to <= log_.base().index) return;
  log_.discard_to(taken.discard_to);
  voters_.discard_to(taken.discard_to);
  effects_.writes.discard_to = taken.discard_to;
}

std::vector<Position> Core::snapshots_in_transfer() const {
  std::vector<Position> result;
  const auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return result;
  for (const auto& [key, peer] : leader->peers) {
    if (const auto* state = std::get_if<Transferring>(&peer.state))
      result.push_back(state->snapshot.last);
  }
  return result;
}

void Core::begin_transfer_of_snapshot(Progress& peer) {
  ENSURE(snapshot_.last.index >= log_.base().index);
  Transferring state;
  state.snapshot = snapshot_;
  peer.state = std::move(state);
}

void Core::transfer_snapshot(const ReplicaKey& key, Transferring& state, Send what) {
  // The timeout grows with each attempt, because on a slow link repeated chunks delay the next
  // chunk.
  const Duration timeout =
      config_.election_timeout * (1 + std::min(state.unanswered, tries_of_a_chunk));
  const bool lost =
      state.asked && what == Send::heartbeat && now_ >= after(state.asked_at, timeout);
  if (lost && ++state.unanswered >= tries_of_a_chunk &&
      snapshot_.last.index > state.snapshot.last.index) {
    // Switch to the newer snapshot, in case our copy of the old one is unreadable. Otherwise the
    // receiver could wait for as long as this node leads.
    state = Transferring();
    state.snapshot = snapshot_;
  }

  if (lost) reachable(probes::snapshot_chunk_lost);
  if (!state.asked || lost) send_chunk(key, state);
  if (what == Send::news) return;

  // The default position 0 matches every log, so this message acts as a pure heartbeat.
  AppendRequest heartbeat;
  heartbeat.read_round = std::get<Leader>(role_).read_round;
  send(key, std::move(heartbeat));
}

void Core::send_chunk(const ReplicaKey& key, Transferring& state) {
  state.asked = true;
  state.asked_at = now_;
  const std::uint64_t rest = state.snapshot.size_bytes - state.offset;
  const std::size_t size = rest < config_.snapshot_chunk_bytes ? static_cast<std::size_t>(rest)
                                                               : config_.snapshot_chunk_bytes;
  SnapshotChunk chunk{.snapshot = state.snapshot,
                      .offset = state.offset,
                      .data = {},
                      .read_round = std::get<Leader>(role_).read_round};
  effects_.chunks.push_back({Message{self_, key, term(), std::move(chunk)}, size});
}

void Core::on(const ReplicaKey& from, const SnapshotProgress& progress) {
  Progress* peer = heard_from(from, progress.read_round);
  if (peer == nullptr) return;
  auto* state = std::get_if<Transferring>(&peer->state);
  if (state != nullptr && state->snapshot.last == progress.snapshot &&
      progress.received_bytes <= state->snapshot.size_bytes) {
    // A duplicate response must not put two chunks in flight. The offset moves backwards only to 0,
    // after the receiver has restarted.
    const bool lost = progress.received_bytes == 0 && state->offset > 0;
    if (progress.received_bytes > state->offset || lost) {
      state->offset = progress.received_bytes;
      state->unanswered = 0;
      send_chunk(from, *state);
    }
  }
  finish_read_round(std::get<Leader>(role_));
}

void Core::on(const ReplicaKey& from, SnapshotChunk& chunk) {
  Follower* follower = follow(from, chunk.read_round);
  if (follower == nullptr) return;

  const SnapshotMeta& snapshot = chunk.snapshot;
  if (snapshot.last.index <= commit_) {
    // Committed entries are the same on all nodes.
    follower->received = std::max(follower->received, snapshot.last.index);
    respond_to_leader();
    return;
  }

  const bool known = incoming_ && incoming_->from == from && incoming_->snapshot == snapshot;
  if (!known && chunk.offset == 0)
    incoming_ = Incoming{.from = from, .snapshot = snapshot, .received_bytes = 0};
  std::uint64_t received = known ? incoming_->received_bytes : 0;
  const bool expected = (known || chunk.offset == 0) && chunk.offset == received;
  if (expected && chunk.data.size() <= snapshot.size_bytes - received) {
    received += chunk.data.size();
    incoming_->received_bytes = received;
    effects_.writes.chunk =
        ChunkWrite{.snapshot = snapshot, .offset = chunk.offset, .data = std::move(chunk.data)};
    if (received == snapshot.size_bytes) return install(snapshot);
  }

  send(from, SnapshotProgress{.snapshot = snapshot.last,
                              .received_bytes = received,
                              .read_round = follower->read_round});
}

/// Section 7: a log that has the snapshot's last entry keeps the entries after it. Any other log is
/// replaced.
void Core::install(const SnapshotMeta& snapshot) {
  const Position last = snapshot.last;
  const bool keep_log = log_.has(last);
  reachable(probes::snapshot_installed);
  effects_.writes.install = snapshot;
  durability_.installed(keep_log ? last.index : commit_, last.index, keep_log, write_sequence());

  if (keep_log) {
    log_.discard_to(last.index);
    voters_.discard_to(last.index);
    effects_.writes.discard_to = last.index;
  } else {
    log_.reset(last);
    voters_ = VoterHistory(last.index, snapshot.voters);
    lineage_ = std::make_shared<Lineage>(lineage_of(snapshot));
    effects_.writes.reset_log = last;
  }

  snapshot_ = snapshot;
  commit_ = last.index;
  if (!keep_log || commit_ > known_commit_.at.index) note_commit();
  effects_.reset = snapshot;
  incoming_.reset();

  auto& follower = std::get<Follower>(role_);
  follower.received = std::max(follower.received, last.index);
  respond_to_leader();
}

}  // namespace faultline::raft
