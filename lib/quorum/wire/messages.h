// Defines the wire form of the messages in quorum/raft/messages.h: the same structs with wire
// types, each with a field table. Only convert.cc uses both forms. So the core needs no codec, and
// its structs can change without changing the wire format.
//
// `key` identifies the message type in a frame. A field added in a later version needs `since`, and
// a default value that means "absent".
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "codec/records.h"
#include "codec/schema.h"

namespace faultline::quorum::wire {

using codec::field;
using codec::field_list;
using codec::Records;
using codec::tagged;
using codec::Version;

struct ReplicaKey {
  std::int32_t node = 0;
  Uuid directory;  // Zero means that the directory is unknown.

  bool operator==(const ReplicaKey&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("node", &Self::node), field("directory", &Self::directory));
  }
};

struct Position {
  std::int32_t term = 0;
  std::int64_t index = 0;

  bool operator==(const Position&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("term", &Self::term), field("index", &Self::index));
  }
};

struct Voter {
  ReplicaKey key;
  std::string endpoint;

  bool operator==(const Voter&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("key", &Self::key), field("endpoint", &Self::endpoint));
  }
};

struct NewLeader {
  std::int32_t node = 0;
  Uuid incarnation;

  bool operator==(const NewLeader&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("node", &Self::node), field("incarnation", &Self::incarnation));
  }
};

struct TermStart {
  Position at;
  Uuid leader;

  bool operator==(const TermStart&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("at", &Self::at), field("leader", &Self::leader));
  }
};

struct Lineage {
  Uuid founder;
  std::vector<TermStart> terms;

  bool operator==(const Lineage&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("founder", &Self::founder), field("terms", &Self::terms));
  }
};

struct History {
  std::int64_t last = 0;
  std::int64_t commit = 0;
  std::int32_t commit_term = 0;
  std::optional<Lineage> lineage;  // If null, the receiver keeps the last lineage of this stream.

  bool operator==(const History&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("last", &Self::last), field("commit", &Self::commit),
                      field("commit_term", &Self::commit_term), field("lineage", &Self::lineage));
  }
};

struct Finding {
  std::int8_t kind = 0;  // A value of raft::NodeProblem::Kind.
  std::int32_t node = 0;
  std::string what;

  bool operator==(const Finding&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("kind", &Self::kind), field("node", &Self::node),
                      field("what", &Self::what));
  }
};

struct Process {
  Uuid incarnation;
  std::string listeners;
  std::string address;
  std::int8_t location = 0;  // The value is 0 for unknown, 1 for at home, and 2 for moved.
  std::int32_t unreachable_leader = 0;
  std::int8_t refused_kind = 0;  // A value of raft::NodeProblem::Kind.
  std::int32_t refused_node = 0;
  std::string refused_why{};  // This is empty if the process refuses no other.
  std::vector<Finding> findings{};

  bool operator==(const Process&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("incarnation", &Self::incarnation), field("listeners", &Self::listeners),
        field("address", &Self::address), field("location", &Self::location),
        field("unreachable_leader", &Self::unreachable_leader),
        field("refused_kind", &Self::refused_kind), field("refused_node", &Self::refused_node),
        field("refused_why", &Self::refused_why), field("findings", &Self::findings, tagged(0, 0)));
  }
};

/// Has exactly one of `command`, `leader`, `voters`.
struct Entry {
  Position at;
  std::optional<Records> command;
  std::optional<NewLeader> leader;
  std::optional<std::vector<Voter>> voters;

  bool operator==(const Entry&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("at", &Self::at), field("command", &Self::command),
                      field("leader", &Self::leader, tagged(0, 0)),
                      field("voters", &Self::voters, tagged(1, 0)));
  }
};

struct SnapshotMeta {
  Position last;
  std::vector<Voter> voters;
  std::uint64_t size_bytes = 0;
  std::optional<Lineage> lineage{};
  std::vector<Voter> replaced_voters{};

  bool operator==(const SnapshotMeta&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("last", &Self::last), field("voters", &Self::voters),
                      field("size_bytes", &Self::size_bytes),
                      field("lineage", &Self::lineage, tagged(0, 0)),
                      field("replaced_voters", &Self::replaced_voters, tagged(1, 0)));
  }
};

/// The header of every message. The cluster id keeps a node with a wrong address out of the log of
/// another cluster. A message that names the leader also carries the leader's address, because a
/// node that has missed voter changes could not find the leader otherwise.
struct Envelope {
  std::string cluster_id;
  ReplicaKey from;
  ReplicaKey to;
  std::int32_t term = 0;
  /// The endpoint is empty if it is unknown or the message names no leader.
  std::string leader_endpoint{};
  /// The history is null in a file.
  std::optional<History> history{};
  /// The first message of a stream has the process, and so has each message after a change of it.
  std::optional<Process> process{};

  bool operator==(const Envelope&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("cluster_id", &Self::cluster_id), field("from", &Self::from),
                      field("to", &Self::to), field("term", &Self::term),
                      field("leader_endpoint", &Self::leader_endpoint, tagged(0, 0)),
                      field("history", &Self::history, tagged(1, 0)),
                      field("process", &Self::process, tagged(2, 0)));
  }
};

struct VoteRequest {
  static constexpr std::int16_t key = 0;
  static constexpr Version latest_version = 0;

  Envelope envelope;
  std::int8_t kind = 0;  // The kind is 0 for a pre-vote, and 1 for a real vote.
  Position last;

  bool operator==(const VoteRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("envelope", &Self::envelope), field("kind", &Self::kind),
                      field("last", &Self::last));
  }
};

struct VoteReply {
  static constexpr std::int16_t key = 1;
  static constexpr Version latest_version = 0;

  Envelope envelope;
  std::int8_t kind = 0;
  bool granted = false;
  std::optional<ReplicaKey> leader;

  bool operator==(const VoteReply&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("envelope", &Self::envelope), field("kind", &Self::kind),
                      field("granted", &Self::granted), field("leader", &Self::leader));
  }
};

struct AppendRequest {
  static constexpr std::int16_t key = 2;
  static constexpr Version latest_version = 0;

  Envelope envelope;
  Position previous;
  std::vector<Entry> entries;
  std::int64_t commit = 0;
  std::uint64_t read_round = 0;

  bool operator==(const AppendRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("envelope", &Self::envelope), field("previous", &Self::previous),
                      field("entries", &Self::entries), field("commit", &Self::commit),
                      field("read_round", &Self::read_round));
  }
};

struct AppendAccepted {
  static constexpr std::int16_t key = 3;
  static constexpr Version latest_version = 0;

  Envelope envelope;
  std::int64_t received = 0;
  std::int64_t durable = 0;
  std::uint64_t read_round = 0;
  bool votes_only = false;

  bool operator==(const AppendAccepted&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("envelope", &Self::envelope), field("received", &Self::received),
                      field("durable", &Self::durable), field("read_round", &Self::read_round),
                      field("votes_only", &Self::votes_only, tagged(0, 0)));
  }
};

struct AppendRejected {
  static constexpr std::int16_t key = 4;
  static constexpr Version latest_version = 0;

  Envelope envelope;
  std::int64_t previous = 0;
  Position hint;
  std::uint64_t read_round = 0;

  bool operator==(const AppendRejected&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("envelope", &Self::envelope), field("previous", &Self::previous),
                      field("hint", &Self::hint), field("read_round", &Self::read_round));
  }
};

struct SnapshotChunk {
  static constexpr std::int16_t key = 5;
  static constexpr Version latest_version = 0;

  Envelope envelope;
  SnapshotMeta snapshot;
  std::uint64_t offset = 0;
  Records data;
  std::uint64_t read_round = 0;

  bool operator==(const SnapshotChunk&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("envelope", &Self::envelope), field("snapshot", &Self::snapshot),
                      field("offset", &Self::offset), field("data", &Self::data),
                      field("read_round", &Self::read_round));
  }
};

struct SnapshotProgress {
  static constexpr std::int16_t key = 6;
  static constexpr Version latest_version = 0;

  Envelope envelope;
  Position snapshot;
  std::uint64_t received_bytes = 0;
  std::uint64_t read_round = 0;

  bool operator==(const SnapshotProgress&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("envelope", &Self::envelope), field("snapshot", &Self::snapshot),
                      field("received_bytes", &Self::received_bytes),
                      field("read_round", &Self::read_round));
  }
};

struct TimeoutNow {
  static constexpr std::int16_t key = 7;
  static constexpr Version latest_version = 0;

  Envelope envelope;

  bool operator==(const TimeoutNow&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("envelope", &Self::envelope));
  }
};

struct Observe {
  static constexpr std::int16_t key = 8;
  static constexpr Version latest_version = 0;

  Envelope envelope;
  Position last;

  bool operator==(const Observe&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("envelope", &Self::envelope), field("last", &Self::last));
  }
};

struct LeaderHint {
  static constexpr std::int16_t key = 9;
  static constexpr Version latest_version = 0;

  Envelope envelope;
  std::optional<ReplicaKey> leader;

  bool operator==(const LeaderHint&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("envelope", &Self::envelope), field("leader", &Self::leader));
  }
};

struct Forward {
  static constexpr std::int16_t key = 10;
  static constexpr Version latest_version = 0;

  Envelope envelope;
  bool is_command = false;
  Records data;

  bool operator==(const Forward&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("envelope", &Self::envelope), field("is_command", &Self::is_command),
                      field("data", &Self::data));
  }
};

struct Introduction {
  static constexpr std::int16_t key = 11;
  static constexpr Version latest_version = 0;

  Envelope envelope;
  bool wants_reply = false;
  std::string refusal{};
  std::string duplicate_at{};

  bool operator==(const Introduction&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("envelope", &Self::envelope), field("wants_reply", &Self::wants_reply),
                      field("refusal", &Self::refusal, tagged(0, 0)),
                      field("duplicate_at", &Self::duplicate_at, tagged(1, 0)));
  }
};

struct Inquiry {
  static constexpr std::int16_t key = 12;
  static constexpr Version latest_version = 0;

  Envelope envelope;
  std::string address;

  bool operator==(const Inquiry&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("envelope", &Self::envelope), field("address", &Self::address));
  }
};

}  // namespace faultline::quorum::wire
