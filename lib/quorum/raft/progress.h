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
  std::uint64_t offset = 0;  // of the chunk to be sent, or under way
  bool asked = false;        // it is under way
  Time asked_at{};
  int unanswered = 0;  // how often it was sent without a response
};

struct Progress {
  Index match;  // the logs are the same up to here, and the node has this durably
  Index next;   // the next entry to send; match < next
  Index commit_sent;
  Time heard{};             // the last response in this term
  bool votes_only = false;  // as its last response says
  std::uint64_t read_round = 0;
  std::uint64_t to_vote_since = 0;  // the read round that began when it was first asked to become a voter; 0: it was not
  Time to_vote_asked{};             // when that was
  std::uint64_t doubted_since = 0;  // the read round that began when it rejected entries that it had acknowledged; 0: it has not
  std::variant<Probe, Replicate, Transferring> state;
};

}  // namespace faultline::raft
