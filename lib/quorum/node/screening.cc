// Screening: a peer's message reaches the core, and so the disk, only if a correct node could have
// sent it.
//
// quorum/wire checks each message by itself, quorum/raft/plausibility.h checks it against this
// node's log, and the state machine checks commands and snapshots. A committed command that cannot
// be read would end every node, at every start.
#include <variant>

#include "quorum/node/node.h"
#include "quorum/raft/plausibility.h"

namespace faultline::quorum {
namespace {

constexpr TracePoint refused{"quorum.refused", TraceLevel::error};

}  // namespace

Result<> Node::screen(const raft::Message& message) const {
  TRY(raft::check_plausible(core_, message));
  if (const auto* chunk = std::get_if<raft::SnapshotChunk>(&message.body))
    return screen_chunk(*chunk);
  if (const auto* append = std::get_if<raft::AppendRequest>(&message.body)) {
    for (const raft::Entry& entry : append->entries) {
      if (const auto* command = std::get_if<raft::Command>(&entry.body))
        TRY(machine_.check_command(command->data));
    }
  }
  return {};
}

/// Checks a snapshot when its last chunk arrives, before the core replaces the log with the
/// snapshot.
Result<> Node::screen_chunk(const raft::SnapshotChunk& chunk) const {
  if (chunk.offset + chunk.data.size() != chunk.snapshot.size_bytes) return {};
  std::vector<Slice> pieces;
  if (chunk.offset > 0) {
    const std::optional<raft::Incoming>& begun = core_.incoming();
    const bool continues =
        begun && begun->snapshot == chunk.snapshot && begun->received_bytes == chunk.offset;
    if (!continues) return {};  // The core will drop this chunk.
    pieces = incoming_;
  }
  pieces.push_back(chunk.data);
  return machine_.check_snapshot(concatenate(pieces));
}

void Node::keep_chunks(const raft::Writes& writes) {
  if (!writes.chunk) return;
  if (writes.chunk->offset == 0 || writes.install) incoming_.clear();
  if (!writes.install) incoming_.push_back(writes.chunk->data);
}

void Node::refuse(const Error& why) {
  env_.trace.emit(refused, {{"why", to_string(why)}});
  if (rejection_listener_) rejection_listener_(why);
}

}  // namespace faultline::quorum
