// Snapshots of the State. Two equal states give the same bytes. Format:
// docs/internals/formats/zookeeper.md.
#pragma once

#include "zookeeper/tree/state.h"

namespace faultline::zookeeper {

/// Writes the state as it was when the writer was constructed. It works piece by piece, while
/// commands are still applied to the state.
class SnapshotWriter {
 public:
  /// `state` outlives the last call of next(), and has one writer at a time.
  explicit SnapshotWriter(State& state);

  /// Returns the next piece, which has about `bytes` bytes. An empty piece marks the end of the
  /// snapshot.
  Slice next(std::size_t bytes);

 private:
  State* state_;
  Slice end_;  // The encoded zxid and sessions, which are kept until they are written.
};

/// Encodes the whole snapshot at once.
Slice encode_snapshot(State& state);

/// Decodes a snapshot and checks the invariants that apply() relies on: every znode has a parent,
/// all child counts are correct, and the system znodes exist.
/// Errors: corrupt.
Result<State> decode_snapshot(const Slice& snapshot);

}  // namespace faultline::zookeeper
