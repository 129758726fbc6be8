// Every node applies the quorum's log to its StateMachine, so that all nodes reach the same state.
#pragma once

#include <functional>
#include <utility>

#include "base/result.h"
#include "base/slice.h"
#include "quorum/raft/types.h"

namespace faultline::quorum {

/// Returns the next piece of a snapshot, or an empty piece at the end. A piece has about `bytes`
/// bytes if the snapshot can be split. Does not suspend.
using SnapshotPieces = std::function<Slice(std::size_t bytes)>;

/// For a state that is small enough to be encoded at once.
inline SnapshotPieces in_one_piece(Slice snapshot) {
  return
      [snapshot = std::move(snapshot)](std::size_t) mutable { return std::exchange(snapshot, {}); };
}

/// These functions must not call the node's run() or step(). They must not suspend, except as
/// yields_in_apply() allows. One fiber changes the state, in the order of the log.
class StateMachine {
 public:
  virtual ~StateMachine() = default;

  /// Check whether bytes from another node are a valid command or snapshot, independent of the
  /// current state. Called before the bytes are stored.
  /// Errors: any; the message is refused.
  virtual Result<> check_command(const Slice& command) const = 0;
  virtual Result<> check_snapshot(const Slice& snapshot) const = 0;

  /// Replaces the whole state by a snapshot() that was taken after `last`. Errors: corrupt, after
  /// which the node fails.
  virtual Result<> reset(const raft::Position& last, const Slice& snapshot) = 0;
  /// Applies the next committed entry. Errors: invalid_argument (the entry does not fit the state,
  /// every node skips the same part of it, and the node continues); any other, after which the node
  /// fails.
  virtual Result<> apply(const raft::Entry& entry) = 0;
  /// Whether apply() may yield. The node then calls neither reset() nor snapshot() before apply()
  /// has returned.
  virtual bool yields_in_apply() const { return false; }
  /// Returns the whole state as of the last apply() or reset(). Entries that are applied while the
  /// node reads the pieces must not appear in the pieces. The node reads no piece after the next
  /// reset() or snapshot().
  virtual SnapshotPieces snapshot() = 0;
  /// Called after the available entries were applied, and when this node follows a new leader, or
  /// starts or stops leading: see Node::core(). Never called inside propose().
  virtual void stepped() = 0;
  /// Returns the NodeConfig::client_address with which `node` has registered, as "host:port", or an
  /// empty string. It decides between two processes of a node without a vote.
  virtual std::string registered_address(raft::NodeId /*node*/) const { return {}; }
};

}  // namespace faultline::quorum
