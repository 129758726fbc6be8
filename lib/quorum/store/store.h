// Store holds the disk state of one quorum node, and implements the driver's side of raft::Core's
// durability contract.
//
//   vote                           term and vote; replaced as a whole
//   log                            records, one per step that appended; replaced as a whole to
//                                  remove entries
//   promises                       term, vote and log end as last reported durable, and the commit;
//                                  overwritten in place
//   snapshot-INDEX-TERM            data, then its description and checksum
//   incoming                       a snapshot that is being received
//   NAME.tmp                       unfinished: the draft of one of these files, of a snapshot, or
//                                  of the end of the log
//   NAME.damaged[.NUMBER]          a damaged log or snapshot, which is kept for an operator
//
// begin() queues the writes of a step and returns at once. One fiber performs all queued writes in
// order, syncs the log once, and then reports the last sequence number as durable. A sync covers
// only writes that completed before it was issued. After a failure, the store stops writing and
// reporting, and the node must be reopened (the fsync trap).
//
// Any one of these files may be damaged. `promises` holds a second copy of the vote. It also
// distinguishes a log that lost entries from a log whose last write was interrupted. The leader
// resends lost entries (docs/concepts/durability.md).
//
// open() rewrites and syncs everything that it reads, because a killed process may have left data
// in the page cache that never reached the disk.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "quorum/raft/core.h"
#include "quorum/store/files.h"
#include "runtime/env.h"
#include "runtime/erase.h"
#include "runtime/sync.h"

namespace faultline::quorum {

struct StoreOptions {
  std::string directory = "quorum";
  raft::ReplicaKey self;
  Duration io_timeout{10s};
  std::size_t piece_bytes = std::size_t{256} << 10;  // NodeConfig describes this setting.
  bool has_peers = false;  // If true, other nodes may have the entries that this disk loses.
};

class Store {
 public:
  /// Formats a directory with the initial state `first`. That state is Recovered::bootstrap, an
  /// empty state, or a snapshot whose data is in `snapshot`. Suspends. Errors: as
  /// check_unused(); any disk error.
  static Result<> format(Env& env, const StoreOptions& options, const raft::Recovered& first,
                         const Slice& snapshot = {});
  /// Checks that the directory holds at most what an interrupted format() leaves. Changes nothing.
  /// Suspends. Errors: incomplete (a node has used the directory); any disk error.
  static Result<> check_unused(Env& env, const StoreOptions& options);

  struct Opened;
  /// Suspends. Errors: not_found if the directory was never formatted; corrupt or incomplete if
  /// durable data is damaged or missing and cannot be recovered; any disk error. Such a directory
  /// must not be used again under its id.
  static Result<Opened> open(Env& env, const StoreOptions& options);
  /// Returns the state that open() would recover, and changes nothing. Errors: as open().
  static Result<raft::Recovered> inspect(Env& env, const StoreOptions& options);

  ~Store() = default;
  Store(const Store&) = delete;
  Store& operator=(const Store&) = delete;

  /// Queues the writes of a step for the store's fiber. Does not suspend.
  void begin(raft::Writes writes);
  /// Sets the listener that receives the sequence number of the last durable write. It runs on the
  /// store's fiber and must not suspend.
  void on_durable(std::function<void(std::uint64_t)> listener) {
    on_durable_ = std::move(listener);
  }
  /// Called once, when a write or a sync has failed. Must not suspend.
  void on_failed(std::function<void(const Error&)> listener) { on_failed_ = std::move(listener); }
  bool failed() const { return failed_; }

  /// A snapshot file before it gets its final name.
  struct SnapshotDraft {
    std::string path;
    std::unique_ptr<File> file;
    std::uint64_t bytes = 0;
    std::uint64_t synced_bytes = 0;
    std::uint32_t crc = 0;
  };
  /// These three functions write a snapshot of the state machine. Only one snapshot is written at a
  /// time. They suspend, and may return any disk error.
  Result<SnapshotDraft> begin_snapshot() { return begin_draft("snapshot.tmp"); }
  Result<> append_to(SnapshotDraft& draft, const Slice& piece);
  /// The snapshot is durable when this returns. Requires: draft.bytes == snapshot.size_bytes.
  Result<> finish_snapshot(SnapshotDraft draft, const raft::SnapshotMeta& snapshot);

  /// Copies the records after `index` while appends continue. Otherwise appends would wait for the
  /// whole copy when the entries up to `index` are discarded. Suspends. Errors: as the disk.
  Result<> prepare_discard(raft::Index index);
  /// Returns a snapshot's data after verifying its checksum, because damaged data must not reach
  /// the state machine or another node. Suspends. Errors: not_found, corrupt, any disk error.
  Result<Slice> read_snapshot(const raft::SnapshotMeta& snapshot);
  /// Removes all snapshots but the newest and those in `keep`. Suspends.
  Result<> remove_snapshots_but(std::span<const raft::Position> keep);

 private:
  /// The bytes [from, until) of the log, as it was in `generation`.
  struct LogCopy {
    std::string path;
    std::unique_ptr<File> file;
    std::uint64_t generation = 0;
    std::size_t from = 0;
    std::size_t until = 0;
  };

  /// What the files hold.
  struct Found {
    raft::Recovered recovered;
    Slice snapshot_file;
    Slice log_file;  // The log without its torn end.
    bool has_damaged_entries = false;
  };

  Store(Env& env, StoreOptions options)
      : env_(env), options_(std::move(options)), tasks_(env.tasks) {}

  Time deadline() const { return after(env_.clock.now(), options_.io_timeout); }
  Eraser eraser() const { return {env_.disk, env_.trace, deadline()}; }
  std::string path(std::string_view name) const {
    return options_.directory + "/" + std::string(name);
  }
  std::string snapshot_path(const raft::Position& last) const;
  Result<std::vector<raft::Position>> list_snapshots();
  /// Has no size limit, because a node must be able to read back whatever it has written.
  Result<Slice> read_file(const std::string& name);
  Result<> remove_unfinished();
  Result<Found> read_files();
  Result<raft::Recovered> recover();
  Result<std::optional<Promises>> read_promises();
  Result<raft::HardState> recover_vote(const std::optional<Promises>& promises);
  Result<> read_entries(raft::Recovered& recovered, Slice& snapshot_file, Slice& log_file);
  Result<> set_entries_aside();
  Result<> promise(const Promises& promises);
  Result<> promise_no_more_than(const raft::Position& kept);
  void write_queued();
  Result<> make(const raft::Writes& writes);
  Result<> write_chunk(const raft::ChunkWrite& chunk);
  Result<SnapshotDraft> begin_draft(std::string_view name);
  Result<> append(const raft::Writes& writes);
  Result<> truncate_to(raft::Index index);
  Result<> discard_to(raft::Index index);
  Result<> empty_log(raft::Position end);
  Result<> replace_log(const Slice& content);
  Result<> replace_log(LogCopy copy, const Slice& rest);
  Result<> reopen_log(std::size_t bytes);

  // These members never change.
  Env& env_;
  const StoreOptions options_;

  // These members are stored on disk.
  std::unique_ptr<File> log_;
  /// The byte offset and the last entry index of each record in the log.
  std::vector<std::pair<std::size_t, raft::Index>> records_;
  std::size_t log_bytes_ = 0;
  raft::Position log_end_;
  raft::HardState hard_state_;
  raft::Term term_;  // The greater of the hard state's term and the log's term.
  std::unique_ptr<File> promises_file_;
  Promises promises_;
  raft::KnownCommit commit_;
  /// See raft::Recovered. This position is kept until the log has reached it again.
  raft::Position lost_end_;
  bool has_torn_end_ = false;  // Whether the log had one when it was opened.

  // These members change, and exist only in memory.
  raft::Index durable_;
  SnapshotDraft incoming_;
  /// The number of times that the log file was replaced. Between replacements, the file only grows.
  std::uint64_t generation_ = 0;
  std::optional<LogCopy> copy_;  // The copy that the next discard uses.
  std::deque<raft::Writes> queue_;
  bool writer_runs_ = false;
  bool failed_ = false;
  std::function<void(std::uint64_t)> on_durable_;
  std::function<void(const Error&)> on_failed_;

  TaskGroup tasks_;  // This member is last, because its fiber uses all members above.
};

struct Store::Opened {
  std::unique_ptr<Store> store;
  raft::Recovered recovered;
};

}  // namespace faultline::quorum
