// Effects: what the driver has to do after a step. See core.h for its side of the contract.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "quorum/raft/messages.h"
#include "quorum/raft/types.h"

namespace faultline::raft {

/// Bytes of a snapshot that is being received. They need no sync of their own.
struct ChunkWrite {
  SnapshotMeta snapshot;
  std::uint64_t offset = 0;  // Offset 0 begins a new file and drops any unfinished file.
  Slice data;
};

/// The disk changes of one step, which the driver must make in field order. `sequence` increases by
/// one for each step that needs a sync.
struct Writes {
  std::uint64_t sequence = 0;  // The value 0 means that nothing needs to become durable.
  std::optional<HardState> hard_state;
  std::optional<ChunkWrite> chunk;
  /// A completely received snapshot, which the driver must sync and then rename.
  std::optional<SnapshotMeta> install;
  std::optional<Position> reset_log;  // The log is emptied, and continues after this position.
  std::optional<Index> truncate_to;   // The entries after this index are removed.
  std::vector<Entry> append;
  /// The entries up to this index can be removed once all writes above are durable.
  std::optional<Index> discard_to;
  /// This write needs no sync, because an older value is still true.
  std::optional<KnownCommit> commit;
};

/// A chunk that the driver reads from its snapshot file and sends. After a failed read nothing is
/// sent: the core will try again.
struct ChunkToSend {
  Message message;  // A SnapshotChunk message without its data.
  std::size_t size_bytes = 0;
};

enum class Rejection : std::uint8_t {
  none,
  not_leader,
  transferring,        // Leadership is being handed over.
  change_in_progress,  // The last change of voters is not committed.
  term_not_committed,  // No entry of this term is committed yet.
  not_caught_up,       // The new voter lacks entries.
  /// The new voter would never lead. With a majority of such voters, there would be no leader.
  votes_only,
  already_voter,
  not_a_voter,
  last_voter,       // A quorum without voters could never elect a leader.
  none_would_lead,  // The remaining voters never lead.
  /// The leader has asked the new set of voters to respond. Repeat the request, well within an
  /// election timeout.
  awaiting_responses,
  majority_silent,   // No majority of the new set has responded since the request.
  new_voter_silent,  // The new voter has not responded since the request.
};

std::string_view to_string(Rejection rejection);

/// The outcome of Propose, AddVoter, RemoveVoter or TransferLeadership. The entry at `first` is
/// committed if and only if an entry with the same term is applied at that index.
struct ProposalOutcome {
  Rejection rejection = Rejection::none;
  Position first;  // The position of the first new entry, if there are new entries.
  Position last;
  std::vector<NodeId> silent{};  // If a change of voters is refused: those that did not respond.
};

struct ReadOutcome {
  std::uint64_t id = 0;
  /// The read may run once this index is applied. If the index is unset, this node does not lead,
  /// and the caller must ask another node.
  std::optional<Index> index;
};

struct Effects {
  Writes writes;  // The driver starts these writes first, and does not wait for them.
  /// These messages can be sent at once. Messages that must wait for the disk come from a later
  /// step.
  std::vector<Message> send;
  std::vector<ChunkToSend> chunks;    // These chunks can be sent at once.
  std::optional<SnapshotMeta> reset;  // A snapshot that replaces the state machine's state.
  std::vector<Entry> apply;  // The committed entries, which the driver applies after `reset`.
  std::optional<ProposalOutcome> proposal;
  std::vector<ReadOutcome> reads;
  /// Set if a protocol guarantee is violated, for example if a committed entry would have to be
  /// removed. The core must not be stepped again.
  std::optional<std::string> fatal;
};

}  // namespace faultline::raft
