// Defines the messages between the nodes of a quorum as plain structs. Their encoding is in
// quorum/wire/.
//
// Replication is push-based: the leader sends entries as soon as it gets them, with several
// messages in flight. Any message may be lost, repeated, reordered or late, and no node waits for a
// message. Every message names the sender and the receiver with their directories. A receiver drops
// messages for another directory, because votes and acknowledgements belong to the directory.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "quorum/raft/types.h"

namespace faultline::raft {

enum class VoteKind : std::uint8_t {
  /// A pre-vote asks "would you vote for me?" and does not change the receiver's state (KIP-996;
  /// thesis 9.6). The message has the sender's current term.
  pre,
  /// A real vote follows section 5.2 of the paper. The message has the term that the sender wants
  /// to lead.
  real,
};

struct VoteRequest {
  VoteKind kind = VoteKind::real;
  Position last;  // The end of the candidate's log.
};

struct VoteReply {
  VoteKind kind = VoteKind::real;
  bool granted = false;
  std::optional<ReplicaKey> leader;  // The leader that the voter currently follows, if any.
};

struct AppendRequest {
  Position previous;  // The position just before `entries`. The receiver must have that entry.
  std::vector<Entry> entries;  // The entries are consecutive. A heartbeat has no entries.
  Index commit;                // The leader's commit index, which may be past the end of `entries`.
  /// The reply echoes this number, which proves that the sender was still the leader when it sent
  /// the request.
  std::uint64_t read_round = 0;
};

/// Confirms that the receiver's log now contains the entries of an AppendRequest.
struct AppendAccepted {
  Index received;  // The logs of the sender and the receiver match up to this index.
  /// The log is synced up to this index, which is at most `received`. Only this index counts for a
  /// commit.
  Index durable;
  std::uint64_t read_round = 0;
  /// If true, the sender never stands for election, so leadership cannot be transferred to it.
  bool votes_only = false;
};

/// Rejects an AppendRequest because the receiver's log lacks its `previous` entry.
struct AppendRejected {
  Index previous;  // This index is copied from the request.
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

/// Reports how much of a snapshot has arrived. Once the snapshot is installed and durable, the
/// receiver sends AppendAccepted instead.
struct SnapshotProgress {
  Position snapshot;
  std::uint64_t received_bytes = 0;
  std::uint64_t read_round = 0;
};

/// The leader asks the receiver to stand for election at once (thesis 3.10).
struct TimeoutNow {};

/// Asks the presumed leader to replicate to the sender. It is sent by observers, and by nodes that
/// no longer hear from their leader.
struct Observe {
  Position last;
};

/// Points to the current leader, if known. A non-leader sends it as a response, and a resigning
/// leader sends it to its observers.
struct LeaderHint {
  std::optional<ReplicaKey> leader;
};

/// Carries opaque data for the state machine. The driver handles this message, so the core never
/// sees it.
struct Forward {
  /// If true, the leader proposes `data` as a command. Otherwise `data` is a note, which is not
  /// logged.
  bool is_command = false;
  Slice data;
};

/// An empty message that serves only to deliver the History that every message carries. The driver
/// handles this message too.
struct Introduction {
  bool wants_reply = false;  // If true, the receiver replies if it has a different history.
  /// If this is not empty, the sender refuses the receiver's process for this reason (identity.h).
  std::string refusal{};
  /// If this is not empty, the sender has refused a process there that has the receiver's id.
  std::string duplicate_at{};
};

/// Asks which process the receiver is. The driver replies with an Introduction.
struct Inquiry {
  /// The "host:port" that the sender has dialled. It is empty on a link that already exists.
  std::string address{};
};

using MessageBody = std::variant<VoteRequest, VoteReply, AppendRequest, AppendAccepted,
                                 AppendRejected, SnapshotChunk, SnapshotProgress, TimeoutNow,
                                 Observe, LeaderHint, Forward, Introduction, Inquiry>;

struct Message {
  ReplicaKey from;
  ReplicaKey to;  // In an Observe message, the receiver's directory may be unknown.
  Term term;      // The sender's term.
  MessageBody body;
};

/// Formats the message as one line, for traces and golden files.
std::string to_string(const Message& message);

}  // namespace faultline::raft
