// StateMachine: the log of the quorum is applied to it on every node of the cluster, so that all nodes come to the same state.
#pragma once

#include <functional>
#include <utility>

#include "base/result.h"
#include "base/slice.h"
#include "quorum/raft/types.h"

namespace faultline::quorum {

/// Returns the next piece of a snapshot, of about `bytes` if it can be cut; an empty one at the end. Does not suspend.
using SnapshotPieces = std::function<Slice(std::size_t bytes)>;

/// For a state that is small enough to be encoded at once.
inline SnapshotPieces in_one_piece(Slice snapshot) {
  return [snapshot = std::move(snapshot)](std::size_t) mutable { return std::exchange(snapshot, {}); };
}

/// None of these may suspend, but see yields_in_apply(), or call the node's run() or step. One fiber changes the state, in the
/// order of the log.
class StateMachine {
 public:
  virtual ~StateMachine() = default;

  /// Whether another node's bytes can be a command, or a snapshot, whatever the present state is. Asked before they are stored.
  /// Errors: any; the message is refused.
  virtual Result<> check_command(const Slice& command) const = 0;
  virtual Result<> check_snapshot(const Slice& snapshot) const = 0;

  /// Replaces the whole state by a snapshot() that was taken after `last`. Errors: corrupt, after which the node fails.
  virtual Result<> reset(const raft::Position& last, const Slice& snapshot) = 0;
  /// The next committed entry. Errors: invalid_argument (it does not fit the state, and every node has left out the same part of
  /// it: the node goes on); any other, after which the node fails.
  virtual Result<> apply(const raft::Entry& entry) = 0;
  /// Whether apply() may yield. The node then calls neither reset() nor snapshot() before apply() has returned.
  virtual bool yields_in_apply() const { return false; }
  /// The whole state after the last apply() or reset(). More entries are applied while the node takes the pieces, and must not
  /// show in them. The node takes no piece after the next reset() or snapshot().
  virtual SnapshotPieces snapshot() = 0;
  /// Called after the available entries were applied, and when this node follows another leader, begins to lead or ends it: see
  /// Node::core(). Never called inside propose().
  virtual void stepped() = 0;
};

}  // namespace faultline::quorum
