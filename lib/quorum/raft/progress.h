// Progress holds what a leader knows about another node, and what the leader may send next.
//
// Each node is in one of three states:
// - Probe: the leader does not know where the logs diverge. It sends one append at a time until one
//   is accepted.
// - Replicate: the logs match. The leader pipelines appends, up to a window size.
// - Transferring: the node needs entries that the leader has discarded. The leader sends a snapshot
//   in chunks.
#pragma once

#include <cstdint>
#include <deque>
#include <variant>

#include "base/time.h"
#include "quorum/raft/types.h"

namespace faultline::raft {

struct Probe {
  bool asked = false;  // True while an append is in flight. The next heartbeat probes again.
};

struct Replicate {
  std::deque<Index> inflight;  // The last index of each non-empty append that has no response yet.
};

struct Transferring {
  SnapshotMeta snapshot;
  std::uint64_t offset = 0;  // The offset of the chunk that is next or in flight.
  bool asked = false;        // True while the chunk is in flight.
  Time asked_at{};
  int unanswered = 0;  // The number of times that the chunk was sent without a response.
};

struct Progress {
  Index match;  // The node's log is durable and matches the leader's log up to this index.
  Index next;   // The index of the next entry to send. It is always greater than `match`.
  Index commit_sent;
  Time heard{};             // The time of the node's last response in this term.
  bool votes_only = false;  // This flag is copied from the node's last response.
  std::uint64_t read_round = 0;
  /// If the node has rejected previously acknowledged entries, this is the read round that began at
  /// that point. Otherwise it is 0.
  std::uint64_t doubted_since = 0;
  std::variant<Probe, Replicate, Transferring> state;
};

}  // namespace faultline::raft
