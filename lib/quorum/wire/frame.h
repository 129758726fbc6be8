// Frames of the quorum. Each has one message, and there are no responses: a reply is a message of
// its own, and may be lost like any other.
//
//   frame = length:int32 key:int16 version:int16 message
//
// The first eight bytes are those of a Kafka request, so one listener can take both: the quorum's
// keys begin at 10000, where Kafka has none. The messages are tables (messages.h), always in the
// flexible form. docs/internals/formats/quorum.md
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/slice.h"
#include "quorum/raft/history.h"
#include "quorum/raft/messages.h"

namespace faultline::quorum {

/// The key of the first message type. The other types have the following keys.
inline constexpr std::int16_t first_key = 10000;

/// A message, and the cluster of its sender.
struct ClusterMessage {
  std::string cluster_id;
  raft::Message message;
  /// The "host:port" of the leader that the message names, or empty if the sender does not know the
  /// address.
  std::string leader_endpoint = {};
  /// the sender's history; nothing if it runs an older version
  std::optional<raft::History> history = {};
};

/// Encodes a whole frame, including its length, in the newest version. Commands and snapshot chunks
/// are shared, not copied. `sent` is the lineage of the last message on the same stream, and is not
/// sent again.
std::vector<Slice> message_frame(const ClusterMessage& message,
                                 const raft::Lineage* sent = nullptr);

/// Whether a frame holds a message of the quorum; all others have Kafka's keys. `frame`: what
/// follows the length.
bool is_message_frame(const Slice& frame);

/// Reads what message_frame wrote. `frame`: what follows the length; commands and snapshot chunks
/// are parts of it. `received`: the lineage of the last message on the same stream.
///
/// Returns: a message with everything that the core relies on: consecutive entries in terms that
/// never fall, no node twice among voters, no negative numbers.
/// Errors:  unsupported (a key or version that this build does not know), truncated, malformed,
///          too_large.
Result<ClusterMessage> decode_message(
    const Slice& frame, const std::shared_ptr<const raft::Lineage>& received = nullptr);

}  // namespace faultline::quorum
