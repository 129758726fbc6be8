// The messages between the nodes of a quorum, as plain structs. Their bytes are in quorum/wire/.
//
// Push, not pull: the leader sends entries as soon as it gets them, with several messages under way. Any message may be lost,
// repeated, reordered or late, and no node waits for one. Every message names sender and receiver with their directories, and a
// receiver drops messages for another directory: it is the directory that keeps promises.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "quorum/raft/types.h"

namespace faultline::raft {

enum class VoteKind : std::uint8_t {
  pre,   // "would you vote for me?": does not change the receiver's state (KIP-996; thesis 9.6). term: the sender's own
  real,  // section 5.2 of the paper. term: the one the sender wants to lead
};

struct VoteRequest {
  VoteKind kind = VoteKind::real;
  Position last;  // the end of the candidate's log
};

struct VoteReply {
  VoteKind kind = VoteKind::real;
  bool granted = false;
  std::optional<ReplicaKey> leader;  // the leader that the voter hears in this term, if there is one
};

struct AppendRequest {
  Position previous;             // the entry right before the first one; the receiver must have it
  std::vector<Entry> entries;    // consecutive; none: a heartbeat
  Index commit;                  // the leader's commit index; may be beyond the entries
  std::uint64_t read_round = 0;  // repeated in the reply, so that the leader knows that it still led when it sent this
};

/// The entries match, or are in the log now.
struct AppendAccepted {
  Index received;  // the logs of sender and receiver are the same up to here
  Index durable;   // <= received: this much was synced; only this counts for a commit
  std::uint64_t read_round = 0;
  bool votes_only = false;  // the sender never stands for election: it cannot be handed leadership
};

/// The receiver does not have `previous`.
struct AppendRejected {
  Index previous;  // copied from the request
  /// The follower's last entry whose index and term do not exceed those of `previous`. The logs
  /// cannot match after it.
  Position hint;
  std::uint64_t read_round = 0;
};

/// A piece of a snapshot. The leader's driver fills in `data`.
struct SnapshotChunk {
  SnapshotMeta snapshot;
  std::uint64_t offset = 0;
  Slice data;
  std::uint64_t read_round = 0;
};

/// How much of the snapshot has arrived. When all of it is installed and durable, AppendAccepted says so.
struct SnapshotProgress {
  Position snapshot;
  std::uint64_t received_bytes = 0;
  std::uint64_t read_round = 0;
};

/// The leader asks the receiver to stand for election at once (thesis 3.10).
struct TimeoutNow {};

/// Asks to be served. An observer, or a node that does not hear from its leader, sends it to the
/// node that it believes to be the leader.
struct Observe {
  Position last;
};

/// The response of a node that does not lead, and a leader's last message to its observers when it resigns.
struct LeaderHint {
  std::optional<ReplicaKey> leader;
};

/// Bytes of the state machine. The driver handles them, and the core never sees this message.
struct Forward {
  bool is_command = false;  // for the leader to propose; else a note, which is not logged
  Slice data;
};

/// A message without content, for the History that goes with every message. The driver handles it, too.
struct Introduction {
  bool wants_reply = false;  // if the receiver has another history
};

using MessageBody = std::variant<VoteRequest, VoteReply, AppendRequest, AppendAccepted, AppendRejected, SnapshotChunk,
                                 SnapshotProgress, TimeoutNow, Observe, LeaderHint, Forward, Introduction>;

struct Message {
  ReplicaKey from;
  ReplicaKey to;  // its directory may be unknown in Observe
  Term term;      // the sender's
  MessageBody body;
};

/// One line, for traces and golden files.
std::string to_string(const Message& message);

}  // namespace faultline::raft
