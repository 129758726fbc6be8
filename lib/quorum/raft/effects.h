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
  std::uint64_t offset = 0;  // 0: begin a new file, dropping an unfinished one
  Slice data;
};

/// Changes of what is on the disk, to be made in the order of these fields. `sequence` grows by one with each non-empty set.
struct Writes {
  std::uint64_t sequence = 0;  // 0: nothing needs to become durable
  std::optional<HardState> hard_state;
  std::optional<ChunkWrite> chunk;
  std::optional<SnapshotMeta> install;  // the received snapshot is complete: sync it, then rename it
  std::optional<Position> reset_log;    // the log is empty now, and continues after this position
  std::optional<Index> truncate_to;     // entries after this one are removed
  std::vector<Entry> append;
  std::optional<Index> discard_to;    // entries up to this one can be removed, once all of the above is durable
  std::optional<KnownCommit> commit;  // needs no sync: an older value is still true
};

/// A chunk that the driver reads from its snapshot file and sends. After a failed read nothing is sent: the core will try again.
struct ChunkToSend {
  Message message;  // SnapshotChunk without data
  std::size_t size_bytes = 0;
};

enum class Rejection : std::uint8_t {
  none,
  not_leader,
  transferring,        // leadership is being handed over
  change_in_progress,  // the last change of voters is not committed
  term_not_committed,  // no entry of this term is committed yet
  not_caught_up,       // the new voter lacks entries, or does not respond
  votes_only,          // the new voter would never lead: if a majority were like that, there would be no leader
  already_voter,
  not_a_voter,
  last_voter,       // a quorum without voters could never elect a leader
  none_would_lead,  // the remaining voters never lead
  majority_silent,  // too few of the remaining voters respond to commit or to elect
};

std::string_view to_string(Rejection rejection);

/// The outcome of Propose, AddVoter, RemoveVoter or TransferLeadership.
struct ProposalOutcome {
  Rejection rejection = Rejection::none;
  Position
      first;  // of the new entries, if there are any; committed if and only if an entry with this term is applied at this index
  Position last;
};

struct ReadOutcome {
  std::uint64_t id = 0;
  std::optional<Index> index;  // apply up to here, then read; nothing: not the leader, ask another
};

struct Effects {
  Writes writes;                      // begin these first; do not wait
  std::vector<Message> send;          // can be sent at once: messages that must wait for the disk come from a later step
  std::vector<ChunkToSend> chunks;    // can also be sent at once
  std::optional<SnapshotMeta> reset;  // replace the state machine's state by this snapshot ...
  std::vector<Entry> apply;           // ... and then apply these, which are committed
  std::optional<ProposalOutcome> proposal;
  std::vector<ReadOutcome> reads;
  /// A promise of the protocol is broken (a committed entry would have to go). The core must not be stepped again.
  std::optional<std::string> fatal;
};

}  // namespace faultline::raft
