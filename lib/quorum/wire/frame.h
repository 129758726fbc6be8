// The framing of quorum messages. Each frame holds one message. Frames are one-way: a reply is a
// separate message, and may be lost like any other.
//
//   frame = length:int32 key:int16 version:int16 message
//
// The first eight bytes have the layout of a Kafka request, so one listener can accept both. The
// quorum's keys begin at 10000, a range that Kafka does not use. Messages are defined by field
// tables (messages.h), and always use the flexible encoding. See docs/internals/formats/quorum.md.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/slice.h"
#include "quorum/raft/history.h"
#include "quorum/raft/identity.h"
#include "quorum/raft/messages.h"

namespace faultline::quorum {

/// The key of the first message type. The other types are numbered consecutively.
inline constexpr std::int16_t first_key = 10000;

/// A message, and the cluster of its sender.
struct ClusterMessage {
  std::string cluster_id;
  raft::Message message;
  /// The "host:port" of the leader that the message names, or empty if the sender does not know the
  /// address.
  std::string leader_endpoint = {};
  /// The sender's history. It is absent only in a message that a node keeps in a file.
  std::optional<raft::History> history = {};
  /// The sender's process. It is absent if it is unchanged since the last message of the stream.
  std::optional<raft::Process> process = {};
};

/// Encodes a whole frame, including its length, in the newest version. Commands and snapshot chunks
/// are shared, not copied. `sent` is the lineage of the last message on the same stream, and is not
/// sent again.
std::vector<Slice> message_frame(const ClusterMessage& message,
                                 const raft::Lineage* sent = nullptr);

/// Returns whether the frame holds a quorum message rather than a Kafka request. `frame` excludes
/// the length prefix.
bool is_message_frame(const Slice& frame);

/// Decodes a frame written by message_frame(). `frame` excludes the length prefix, and the decoded
/// commands and snapshot chunks share its memory. `received` is the lineage of the last message on
/// the same stream.
///
/// Returns: a validated message. Its entries are consecutive, their terms never decrease, its
/// voters are distinct, and no number is negative.
/// Errors:  unsupported (a key or version that this build does not know), truncated, malformed,
///          too_large.
Result<ClusterMessage> decode_message(
    const Slice& frame, const std::shared_ptr<const raft::Lineage>& received = nullptr);

/// Like decode_message(), for a frame from another node. Errors: also malformed, if it has no
/// history.
Result<ClusterMessage> decode_peer_message(
    const Slice& frame, const std::shared_ptr<const raft::Lineage>& received = nullptr);

}  // namespace faultline::quorum
