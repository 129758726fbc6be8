// These pure functions encode and decode a quorum's files: log records, the vote, the promises and
// the snapshot trailer. The grammar is in docs/internals/formats/quorum-store.md.
//
// Each log record holds the entries appended in one step. It is framed as an append message, so it
// goes through the same checks as a message from a peer.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/slice.h"
#include "quorum/raft/types.h"

namespace faultline::quorum {

struct LogRecord {
  raft::Position previous;
  /// A record without entries means that the log was empty and continues after `previous`.
  std::vector<raft::Entry> entries;
  raft::Index durable;  // The last index that was durable when the record was written.
};

/// `self` and `term` belong to the writer. `term` is at least the term of `previous` and of every
/// entry.
Slice encode_record(const raft::ReplicaKey& self, raft::Term term, const LogRecord& record);

struct DecodedRecord {
  LogRecord record;
  std::size_t size_bytes = 0;
};

/// Decodes the record at the start of `bytes`. Errors: truncated, corrupt.
Result<DecodedRecord> decode_record(const Slice& bytes);

struct DecodedLog {
  /// The position just before the first entry. A snapshot must cover this position.
  raft::Position base;
  std::vector<raft::Entry> entries;
  /// The byte offset and the last entry index of each record.
  std::vector<std::pair<std::size_t, raft::Index>> records;
  std::size_t end_bytes = 0;  // Any bytes after this offset are a torn write.
};

/// Decodes all records. A tail torn by a power loss is skipped, because it was never reported as
/// durable.
/// Errors: corrupt, if an unreadable record cannot be a torn write. That is the case for the first
/// record, a completely written record, and one that a later record marks as durable.
Result<DecodedLog> decode_log(const Slice& file);

Slice encode_vote(const raft::HardState& state);
Result<raft::HardState> decode_vote(Bytes file);

/// Everything that a node has reported to other nodes as durable.
struct Promises {
  raft::HardState hard_state;
  raft::Position log_end;
  /// The commit is not a promise. It may be older than the commit that the node has reported.
  raft::KnownCommit commit{};

  bool operator==(const Promises&) const = default;
};

/// Encodes the promises as one sector, so that the file can be overwritten in place.
Slice encode_promises(const Promises& promises);
/// Errors: corrupt.
Result<Promises> decode_promises(Bytes file);

/// Encodes the trailer that follows the data in a snapshot file.
Slice encode_snapshot_end(const raft::ReplicaKey& self, const raft::SnapshotMeta& snapshot,
                          std::uint32_t data_crc);
/// Checks a whole snapshot file. Errors: corrupt.
Result<raft::SnapshotMeta> decode_snapshot(const Slice& file);

}  // namespace faultline::quorum
