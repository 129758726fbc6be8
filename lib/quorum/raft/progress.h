// Progress: what a leader knows of another node, and what it may send next.
//
//   Probe         it is not known where the logs diverge: one append at a time, until one is accepted
//   Replicate     known: appends follow each other without waiting, up to a window
//   Transferring  the log has no longer what the node needs: it gets a snapshot, chunk by chunk
#pragma once

#include <cstdint>
#include <deque>
#include <variant>

#include "base/time.h"
#include "quorum/raft/types.h"

namespace faultline::raft {

struct Probe {
  bool asked = false;  // an append is under way; the next heartbeat asks again
};

struct Replicate {
  std::deque<Index> inflight;  // last index of each append with entries that was not yet answered
};

struct Transferring {
  SnapshotMeta snapshot;
  std::uint64_t offset = 0;  // offset of the chunk that is next or in flight
  bool asked = false;        // the chunk is in flight
  Time asked_at{};
  int unanswered = 0;  // how often the chunk was sent without a response
};

struct Progress {
  Index match;  // the logs are the same up to here, and the node has this durably
  Index next;   // the next entry to send; match < next
  Index commit_sent;
  Time heard{};             // the last response in this term
  bool votes_only = false;  // as its last response says
  std::uint64_t read_round = 0;
  /// The read round that began when the node was first asked to become a voter, or 0 if it was not
  /// asked.
  std::uint64_t to_vote_since = 0;
  Time to_vote_asked{};  // when that was
  /// The read round that began when the node rejected entries that it had acknowledged, or 0 if it
  /// has not.
  std::uint64_t doubted_since = 0;
  std::variant<Probe, Replicate, Transferring> state;
};

}  // namespace faultline::raft
