// Committed entries are applied to the state machine, and its state is written into snapshots.
//
// One fiber applies entries. It begins a snapshot of the state between two entries, without
// waiting. Separate fibers write the snapshot piece by piece, and read its chunks for other nodes.
// The log keeps the entries after the second-to-last snapshot, for nodes that lag a little.
#include <algorithm>
#include <utility>

#include "base/check.h"
#include "quorum/node/waiters.h"

namespace faultline::quorum {
namespace {

constexpr TracePoint snapshot_taken{"quorum.snapshot_taken", TraceLevel::info};
constexpr TracePoint snapshot_installed{"quorum.snapshot_installed", TraceLevel::info};
constexpr TracePoint snapshot_unreadable{"quorum.snapshot_unreadable", TraceLevel::warning};
constexpr TracePoint voters_changed{"quorum.voters_changed", TraceLevel::info};

// The longest delay that buggify adds before an entry is applied. It tests the case where other
// nodes act on the entry much earlier.
constexpr Duration late_apply = 20ms;
// More entries may be committed while a state machine yields. This limit keeps them from postponing
// stepped() and snapshots indefinitely.
constexpr int yielding_entries_max = 64;

}  // namespace

void Node::apply_committed() {
  while (!ended_) {
    const raft::Position before = applied_;
    if (env_.buggify.fires("quorum.apply_late") &&
        !sleep_until(after(env_.clock.now(), late_apply)))
      return;
    if (const Result<> result = apply_all(); !result) return fail(result.error());
    if (applied_ != before || view() != told_) {
      told_ = view();
      const NoSuspend whole;
      machine_.stepped();
      consider_snapshot();
    } else if (!to_do_.wait()) {
      return;
    }
  }
}

Result<> Node::apply_all() {
  const bool yields = machine_.yields_in_apply();
  for (int count = 0; !ended_ && (reset_ || !to_apply_.empty()); ++count) {
    if (yields && count >= yielding_entries_max && !reset_) break;
    if (reset_) {
      TRY(install(PendingReset(*reset_)));
      continue;
    }

    std::optional<NoSuspend> whole;
    if (!yields) whole.emplace();
    const raft::Entry entry = std::move(to_apply_.front());
    to_apply_.pop_front();
    ENSURE(entry.at.index == raft::next_after(applied_.index));

    is_in_entry_ = true;
    const Result<> taken = machine_.apply(entry);
    is_in_entry_ = false;
    if (!taken) {
      if (taken.error() != Errc::invalid_argument) return taken.error();
      refuse(taken.error());
    }
    applied(entry);
  }
  return {};
}

void Node::applied(const raft::Entry& entry) {
  applied_bytes_ += entry.size_bytes();
  settle(entry.at);
  if (const auto* changed = std::get_if<raft::VotersChanged>(&entry.body)) {
    std::string voters;
    for (const raft::Voter& voter : changed->voters) {
      voters += (voters.empty() ? "" : ",") + std::to_string(voter.key.node.value());
    }
    env_.trace.emit(voters_changed, {{"index", entry.at.index.value()}, {"voters", voters}});
  }
}

/// Resets the state machine to a snapshot once that snapshot is durable. If a newer snapshot
/// replaces `pending` in the meantime, the function returns, and the newer one is installed next.
Result<> Node::install(const PendingReset& pending) {
  const raft::SnapshotMeta& snapshot = pending.snapshot;
  const auto replaced = [&] { return !reset_ || reset_->snapshot.last != snapshot.last; };
  TRY(durable_.wait_until([&] { return ended_ || replaced() || persisted_ >= pending.sequence; }));
  if (ended_ || replaced()) return {};

  const Result<Slice> data = store_->read_snapshot(snapshot);
  if (ended_ || replaced()) return {};
  if (!data) return data.error();

  reset_.reset();
  const NoSuspend whole;
  TRY(machine_.reset(snapshot.last, *data));
  applied_bytes_ = 0;
  settle(snapshot.last);
  env_.trace.emit(snapshot_installed,
                  {{"index", snapshot.last.index.value()}, {"bytes", snapshot.size_bytes}});
  return {};
}

/// Records that the state machine has applied all entries up to this position.
void Node::settle(raft::Position up_to) {
  const bool newer_term = up_to.term > applied_.term;
  applied_ = up_to;

  const auto finish = [this](auto it) {
    AppliedWaiter& waiter = *it->second;
    waiter.finish(known_outcome(waiter.position));
    return waiters_.erase(it);
  };
  for (auto it = waiters_.begin(); it != waiters_.end() && it->first <= up_to.index;)
    it = finish(it);

  if (!newer_term) return;
  for (auto it = waiters_.begin(); it != waiters_.end();)
    it = it->second->position.term < up_to.term ? finish(it) : std::next(it);
}

/// Returns success if the entry proposed at `position` was committed. Requires: either all entries
/// up to `position` or an entry of a later term have been applied.
Result<> Node::known_outcome(const raft::Position& position) const {
  const auto replaced = [] { return Error(Errc::closed, "another entry replaced it"); };
  if (position == applied_) return {};
  // Terms never decrease along the log, so an entry that has not been applied by now will never be
  // applied.
  if (position.index > applied_.index) return replaced();
  const std::optional<raft::Term> term = core_.log().term_at(position.index);
  if (!term)
    return Error(Errc::unsupported, "a snapshot has replaced the entry: its outcome is unknown");
  if (*term != position.term) return replaced();
  return {};
}

void Node::consider_snapshot() {
  // Without the second bound, a large state would be written again for every few changes.
  const bool due =
      applied_bytes_ >= std::max(config_.snapshot_after_bytes, core_.snapshot().size_bytes / 4);
  if (due || (applied_bytes_ > 0 && env_.buggify.fires("quorum.snapshot_now"))) begin_snapshot();
}

/// Takes a snapshot of the current state. If nothing was applied since the last snapshot, the same
/// snapshot is written again.
void Node::begin_snapshot() {
  if (taking_snapshot_ || is_in_entry_) return;
  taking_snapshot_ = true;
  applied_bytes_ = 0;
  tasks_.spawn("quorum snapshot", [this, last = applied_, pieces = machine_.snapshot()] {
    const Result<> taken = take_snapshot(last, pieces);
    taking_snapshot_ = false;
    if (!taken) fail(taken.error());
  });
}

Result<> Node::take_snapshot(raft::Position last, const SnapshotPieces& next_piece) {
  // Committed entries may not be durable here yet, if the other nodes' disks are faster. Meanwhile
  // a newer snapshot may have come from the leader.
  const auto overtaken = [&] { return ended_ || core_.snapshot().last.index > last.index; };
  TRY(durable_.wait_until([&] { return overtaken() || core_.durable_index() >= last.index; }));
  if (overtaken()) return {};

  Store::SnapshotDraft draft = TRY(store_->begin_snapshot());
  while (!overtaken()) {
    const Slice piece = next_piece(config_.piece_bytes);
    if (piece.empty()) break;
    TRY(store_->append_to(draft, piece));
  }
  if (overtaken() || (core_.snapshot().last == last && core_.snapshot().size_bytes != draft.bytes))
    return {};

  const raft::SnapshotMeta snapshot = core_.describe_snapshot(last.index, draft.bytes);
  ENSURE(snapshot.last == last);
  TRY(store_->finish_snapshot(std::move(draft), snapshot));
  TRY(store_->prepare_discard(core_.snapshot().last.index));
  if (overtaken()) return {};

  env_.trace.emit(snapshot_taken, {{"index", last.index.value()}, {"bytes", snapshot.size_bytes}});
  step(raft::SnapshotTaken{.snapshot = snapshot, .discard_to = core_.snapshot().last.index});

  std::vector<raft::Position> keep = core_.snapshots_in_transfer();
  keep.push_back(last);  // The name of a newer incoming snapshot may not be durable yet.
  if (reset_) keep.push_back(reset_->snapshot.last);
  return store_->remove_snapshots_but(keep);
}

void Node::send_chunks() {
  while (!chunks_.empty() && !ended_) {
    raft::ChunkToSend chunk = std::move(chunks_.front());
    chunks_.pop_front();
    // After a failure, nothing is sent. By the time the core retries, a readable snapshot exists.
    if (const Result<> sent = send_chunk(std::move(chunk)); !sent) {
      env_.trace.emit(snapshot_unreadable, {{"error", to_string(sent.error().code)}});
      const bool passes = sent.error() == Errc::timed_out || sent.error() == Errc::cancelled;
      if (!passes && !ended_) begin_snapshot();
    }
  }
  sending_chunks_ = false;
}

/// Verifies the whole snapshot before sending its first chunk, and sends only the verified bytes.
/// The receiver computes its own checksum, so it would not notice damage.
Result<> Node::send_chunk(raft::ChunkToSend chunk) {
  auto& body = std::get<raft::SnapshotChunk>(chunk.message.body);
  auto checked = sent_snapshots_.find(body.snapshot.last);
  if (checked == sent_snapshots_.end()) {
    Slice data = TRY(store_->read_snapshot(body.snapshot));
    checked = sent_snapshots_.emplace(body.snapshot.last, std::move(data)).first;
  }
  body.data = checked->second.part(static_cast<std::size_t>(body.offset), chunk.size_bytes);
  transport_.send(std::move(chunk.message));
  return {};
}

void Node::forget_sent_snapshots() {
  const std::vector<raft::Position> under_way = core_.snapshots_in_transfer();
  std::erase_if(sent_snapshots_, [&](const auto& sent) {
    return std::ranges::find(under_way, sent.first) == under_way.end();
  });
}

}  // namespace faultline::quorum
