// Proposer: brings the commands of any node into the log, in batches and in the order in which they
// were submitted.
//
//   batch = origin:uint64 number:int64 (length:int32 command)*
//
// At most two batches are in flight, and new commands accumulate meanwhile. So a single command is
// sent at once, while under load many commands share an entry, its messages and its syncs. A batch
// is resent to the leader until it is applied here.
//
// The log may therefore hold a batch twice, or ahead of an earlier batch. But the batches always
// appear in the right order eventually. The state machine has to use sequence numbers to recognise
// commands that come twice or too early (Ongaro's thesis, section 6.3). In return, a command takes
// effect exactly once, through any number of elections.
#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "codec/encoder.h"
#include "quorum/node/node.h"

namespace faultline::quorum {

struct Batch {
  /// The process that made the batch, or 0 if no process is waiting for the batch.
  std::uint64_t origin = 0;
  std::int64_t number = 0;
  std::vector<Slice> commands;
};

/// The commands share the bytes of `entry`. Errors: truncated, malformed.
Result<Batch> decode_batch(const Slice& entry);

/// Encodes a batch for a leader to propose directly. It is never resent, so it may be lost when the
/// term ends.
Slice batch_of(std::span<const Slice> commands);

class Proposer {
 public:
  /// `node` must outlive this object.
  Proposer(Env& env, Node& node);

  /// Does not suspend.
  void submit(const Slice& command);
  /// Sends batches until it is cancelled. Errors: cancelled.
  Result<> run();

  // --- for the state machine to call ---

  void applied(const Batch& batch);
  /// Call this from StateMachine::stepped(), because the leader may have changed.
  void stepped();
  /// Call this from StateMachine::reset(). The snapshot may hold the effects of any pending
  /// command, so no pending command is sent again.
  void forget_all();

 private:
  struct Sent {
    std::int64_t number = 0;
    Slice batch;
    bool is_in_own_log = false;
  };

  void send_again();
  void send_new();

  // These members never change.
  Clock& clock_;
  Node& node_;
  const std::uint64_t origin_;

  // These members change, and exist only in memory.
  std::deque<Slice> waiting_;
  std::deque<Sent> under_way_;
  std::int64_t last_number_ = 0;
  /// The term of the leader that got all batches in `under_way_`.
  std::optional<raft::Term> sent_in_;
  Time send_again_at_ = no_deadline;
  int attempts_ = 0;  // The number of attempts since a batch was last applied.
  Condition changed_;
};

}  // namespace faultline::quorum
