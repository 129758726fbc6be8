// These pure functions encode and decode a quorum's files: log records, the vote, the promises and
// the snapshot trailer. The grammar is in docs/internals/formats/quorum-store.md.
//
// A record of the log has the entries that one step has appended, in the frame of an append
// message, so that it is read with the same checks as a peer's messages.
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

/// Decodes all records. Skips a tail that a power loss has torn, because that tail was never
/// reported as durable.
/// Errors: corrupt: an unreadable record cannot be a torn write, because it is the first record, or
/// was written completely, or a later record says that it was durable.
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
