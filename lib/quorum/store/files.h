// The bytes of a quorum's files: records of its log, its vote, its promises, the end of a snapshot. Pure; the grammar is in
// docs/internals/formats/quorum-store.md.
//
// A record of the log has the entries that one step has appended, in the frame of an append message, so that it is read with the
// same checks as a peer's messages.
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
  std::vector<raft::Entry> entries;  // none: the log was empty, and continues after `previous`
  raft::Index durable;               // what was durable when the record was written
};

/// `self` and `term` belong to the writer. `term` is at least the term of `previous` and of every
/// entry.
Slice encode_record(const raft::ReplicaKey& self, raft::Term term, const LogRecord& record);

struct DecodedRecord {
  LogRecord record;
  std::size_t size_bytes = 0;
};

/// The record at the start of `bytes`. Errors: truncated, corrupt.
Result<DecodedRecord> decode_record(const Slice& bytes);

struct DecodedLog {
  raft::Position base;  // the entry before the first one: a snapshot must hold it
  std::vector<raft::Entry> entries;
  std::vector<std::pair<std::size_t, raft::Index>> records;  // where each begins, and its last entry
  std::size_t end_bytes = 0;                                 // what follows is torn
};

/// All records. A tail that a power loss has torn is left out: it was never reported as durable.
/// Errors: corrupt: an unreadable record cannot be a torn write, because it is the first record, or
/// was written completely, or a later record says that it was durable.
Result<DecodedLog> decode_log(const Slice& file);

Slice encode_vote(const raft::HardState& state);
Result<raft::HardState> decode_vote(Bytes file);

/// Everything that a node has reported to other nodes as durable.
struct Promises {
  raft::HardState hard_state;
  raft::Position log_end;
  raft::KnownCommit commit{};  // not a promise; may be older than what the node has reported

  bool operator==(const Promises&) const = default;
};

/// One sector, so that the file can be overwritten in place.
Slice encode_promises(const Promises& promises);
/// Errors: corrupt.
Result<Promises> decode_promises(Bytes file);

/// The end of a snapshot file, after its data.
Slice encode_snapshot_end(const raft::ReplicaKey& self, const raft::SnapshotMeta& snapshot, std::uint32_t data_crc);
/// Checks a whole snapshot file. Errors: corrupt.
Result<raft::SnapshotMeta> decode_snapshot(const Slice& file);

}  // namespace faultline::quorum
