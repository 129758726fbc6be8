// PartitionLog: one partition's log on a disk that may fail at any moment.
//
// An append does not wait. It stamps offset and leader epoch into the received bytes and puts them
// into the tail cache and a queue. One fiber writes everything that is queued in one gathered
// write; another syncs what is written (group commit). So a batch is received once and never
// copied, and all batches that arrive during one sync share the next.
//
//   log_end              what has been appended; the disk may be too full for it, and then it is
//                        taken back
//   written_end          what has been written
//                                                             written_end <= log_end
//   durable_end          what is covered by a sync that was issued after its write completed
//                        durable_end <= written_end
//   acknowledgeable_end  what may be acknowledged and shown to consumers: durable_end, or
//                        written_end if flush.messages > 1
//
// If the disk is full, the log *takes back* (rolls back) appends. A failed write takes back the
// unwritten appends. A failed sync takes back the appends that are not durable, unless
// flush.messages > 1, because they may then have been acknowledged. These appends fail with
// no_space. The log truncates and syncs the file (take_back.cc), and continues.
//
// Every other failure or timeout of a write or sync *fences* the log: it accepts no more appends,
// durable_end stops advancing, and waiting appends fail with io_error. Durable data can still be
// read. After a failed sync, the disk's contents are unknown (KAFKA-10778 and the fsync trap), so
// the log stays fenced until it is reopened and recovered.
//
// The log consists of
//
//   LogSegments      the segment files: growing, syncing, cutting, removing them
//                    (log_segments.h)
//   CheckpointFiles  the small files that recovery starts from
//                    (checkpoint_files.h)
//   the summarizer   writes the summaries with which recovery skips batches
//                    (summarizer.cc)
//   TailCache        the newest batches in memory
//                                                             (tail_cache.h)
//   Retention        which segments are too old or too many
//                                                             (retention.h)
//   DeletedFiles     removes the files of segments that are gone
//                    (deleted_files.h)
//
// This class decides where the log ends and when that changes, and uses these parts to carry it
// out. Compaction is a separate class (compactor.h), which replaces closed segments through a
// LogRewrite.
//
// Formats: docs/internals/formats/segment.md, docs/internals/formats/checkpoint.md. Design:
// docs/internals/design/log.md#the-durable-log.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/log/checkpoint/checkpoint_files.h"
#include "broker/log/checkpoint/epoch_checkpoint.h"
#include "broker/log/checkpoint/producer_checkpoint.h"
#include "broker/log/config.h"
#include "broker/log/context.h"
#include "broker/log/recovery/recovery.h"
#include "broker/log/retention.h"
#include "broker/log/segment/deleted_files.h"
#include "broker/log/segment/log_segments.h"
#include "broker/log/tail_cache.h"
#include "broker/log/tickets.h"
#include "broker/protocol/record_batch.h"
#include "runtime/sync.h"
#include "runtime/tasks.h"

namespace faultline {

/// The offsets that an append has assigned. Whether the append has succeeded is known when
/// wait_acknowledgeable(ticket) returns.
struct AppendInfo {
  std::int64_t base_offset = 0;
  std::int64_t last_offset = 0;
  AppendTicket ticket;
};

/// The result of a search by time.
struct TimestampPosition {
  std::int64_t batch_offset = 0;  // The base offset of the batch that may contain the record.
  Slice batch;                    // The bytes of the batch, which have been verified.
};

class PartitionLog {
 public:
  /// Opens and recovers the log in `directory`; see recovery.h. `report` tells what was found, also
  /// on an error.
  /// Suspends: as long as recovery takes.
  /// Errors: corrupt (the log is refused: see damaged_log.h); else as the disk.
  static Result<std::unique_ptr<PartitionLog>> open(
      const LogContext& context, std::string directory, LogOpen mode, const LogConfig& config,
      RecoveryReport& report, const std::optional<DurableExtent>& known = std::nullopt);
  /// Cancels all work without a sync: call close() first. May suspend.
  ~PartitionLog();
  PartitionLog(const PartitionLog&) = delete;
  PartitionLog& operator=(const PartitionLog&) = delete;

  // --- writing ---

  /// Appends a batch at log_end() as the leader of `leader_epoch`, and writes the offset and the
  /// epoch into the batch. Does not suspend.
  /// Requires: the caller has checked records, checksum and timestamps; no one else reads the
  /// batch's bytes yet; leader_epoch >= 0 and not below an epoch in the log.
  /// Errors: io_error (fenced), closed, no_space (an earlier append is still being taken back),
  /// too_large (above max.message.bytes), malformed.
  Result<AppendInfo> append(const protocol::BatchView& batch, std::int32_t leader_epoch);
  /// Like append(), for a batch that the broker has made. The limits on size and on unwritten bytes
  /// apply only to clients.
  Result<AppendInfo> append_own(const protocol::BatchView& batch, std::int32_t leader_epoch);

  /// Appends batches exactly as the leader wrote them, either all or none. Their offsets must
  /// continue at log_end(), and their epochs must not decrease. There are two exceptions: the first
  /// batch of an empty log may begin before the log start, and a filler (an empty batch) may begin
  /// before the log end.
  /// Errors: io_error (fenced), closed, no_space, malformed, corrupt (a checksum).
  Result<AppendInfo> append_as_follower(const Slice& fetched);

  /// Returns a ticket for the records that are now in the log below `end_offset`. Requires:
  /// end_offset <= log_end().
  AppendTicket ticket_up_to(std::int64_t end_offset) const {
    return {end_offset, taken_back_.generation()};
  }

  /// Returns the error if the append is known to have failed or can no longer become durable.
  std::optional<Error> failure_of(const AppendTicket& ticket) const;

  /// Waits until acknowledgeable_end() has passed the append. Suspends.
  /// Errors: no_space (it was taken back); closed (it was cut off by truncate_to, or the log was
  /// closed); io_error (fenced: outcome unknown); timed_out (still under way), cancelled.
  Result<> wait_acknowledgeable(const AppendTicket& ticket, Time deadline);
  /// Like wait_acknowledgeable(), but these wait for written_end() and durable_end().
  Result<> wait_written(const AppendTicket& ticket, Time deadline);
  Result<> wait_durable(const AppendTicket& ticket, Time deadline);

  /// Called whenever acknowledgeable_end(), durable_end() or log_start() has moved, and when the
  /// log is fenced. Must not suspend. One listener.
  void on_progress(std::function<void()> listener) { listener_ = std::move(listener); }
  /// Called when the batches below `end` are synced, before durable_end() moves there. May suspend.
  /// An error fences the log.
  void on_synced(std::function<Result<>(std::int64_t end)> listener) {
    synced_listener_ = std::move(listener);
  }
  /// Called whenever written_end() has risen. Must not suspend. One listener.
  void on_written(std::function<void()> listener) { written_listener_ = std::move(listener); }

  // --- reading ---

  /// Reads whole batches, starting with the batch that holds `offset` and staying below
  /// min(limits.upper_bound, written_end()).
  /// Suspends: only if the batches are no longer in memory.
  /// Returns: nothing when offset >= upper_bound. Errors: invalid_argument (offset outside
  /// [log_start, log_end]); corrupt (the disk does not hold what was written: no bytes of it are
  /// returned); else as File::read_at.
  Result<ReadResult> read(std::int64_t offset, const ReadLimits& limits);

  /// Like read(), for consumers: skips any number of empty batches. If no record follows below the
  /// upper bound, returns the last empty batch, from which a client can learn its position.
  Result<ReadResult> read_records(std::int64_t offset, const ReadLimits& limits);

  /// Records that the records below `end` were sent to a follower, even if they are not durable
  /// here. They can then no longer be taken back, because their offsets must not be reused in the
  /// same leader epoch. If the disk turns out to be full, the log is fenced instead.
  void shared_up_to(std::int64_t end) { shared_end_ = std::max(shared_end_, end); }

  /// Estimates how many bytes a read at `offset` finds below `end`. The result is exact while the
  /// batches are in memory, and otherwise comes from the sparse index. It is zero only if there are
  /// no bytes.
  std::uint64_t bytes_between(std::int64_t offset, std::int64_t end) const;
  /// Returns an upper bound for the size of the written batch that holds `offset`. Requires: offset
  /// is not below the log start.
  std::size_t batch_bytes_max(std::int64_t offset) const {
    return segments_.holding(offset)->largest_batch_bytes;
  }

  /// Finds the first batch that may hold a record at or after `timestamp`. The batch must be below
  /// `upper_bound` and not entirely below `from`. If the log starts inside that batch, the record
  /// may already be deleted. Suspends, and returns the same errors as read().
  Result<std::optional<TimestampPosition>> find_timestamp(std::int64_t timestamp,
                                                          std::int64_t upper_bound,
                                                          std::int64_t from = 0);
  /// Like find_timestamp(), for the greatest timestamp of all. Suspends. Errors: as read.
  Result<std::optional<TimestampPosition>> find_max_timestamp(std::int64_t upper_bound,
                                                              std::int64_t from = 0);

  std::int64_t log_start() const { return log_start_; }
  std::int64_t log_end() const { return log_end_; }
  std::int64_t written_end() const { return written_end_; }
  std::int64_t durable_end() const { return durable_end_; }
  std::int64_t acknowledgeable_end() const {
    return config_.group_commit() ? std::max(durable_end_, acknowledged_end_) : written_end_;
  }

  // --- epochs ---

  /// Durably records that a new leader's epoch starts at log_end(). The leader calls this before it
  /// serves. Suspends.
  /// Errors: corrupt (the log holds a later epoch, which this leader cannot have missed); as the
  /// disk; io_error.
  Result<> begin_epoch(std::int32_t epoch);
  std::optional<std::int32_t> latest_epoch() const { return epochs_.latest(); }
  EpochEnd end_offset_for_epoch(std::int32_t epoch) const {
    return epochs_.end_offset_for(epoch, log_end_);
  }
  const std::vector<EpochStart>& epoch_starts() const { return epochs_.entries(); }
  const EpochCache& epochs() const { return epochs_; }
  /// Returns the newest batches, for an observer that must not suspend.
  const TailCache& tail() const { return tail_; }

  // --- producers ---

  /// The idempotent producers as of log_end(). A leader checks each client batch against them
  /// before it appends the batch.
  const ProducerStates& producers() const { return producers_; }
  /// Forgets producers that have been idle for `age`.
  void expire_producers(Duration age);
  /// Returns the idempotent producers' batches that were taken back because the disk is full. The
  /// list is filled only during the resulting call to the progress listener.
  const std::vector<replication::ProducerBatch>& batches_taken_back() const {
    return batches_taken_back_;
  }
  /// Returns whether the broker's logs have together reached the limit on remembered producers.
  bool producers_full() const {
    return context_.commons != nullptr && context_.commons->producers.full();
  }

  // --- transactions ---

  /// Where a reader of committed records has to stop. At most `high_watermark`.
  std::int64_t last_stable_offset(std::int64_t high_watermark) const;
  /// Returns whether the log could track one more aborted transaction.
  bool has_capacity_for_transaction() const;
  /// Forgets an aborted transaction. Call this once compaction has removed its records and then its
  /// abort marker.
  void forget_aborted(replication::ProducerId producer_id, std::int64_t marker_offset) {
    producers_.transactions().forget_aborted(producer_id, marker_offset);
    count_producers();
  }

  // --- cutting and trimming ---

  /// Durably cuts the log at the start of the batch that holds `offset`. Appends past the cut fail
  /// with `closed`, and epochs that began there are forgotten.
  /// Suspends. Requires: offset is below neither log_start() nor compaction().reach.
  /// Errors: invalid_argument, no_space (the log is as it was); else fence_reason(): the log is
  /// fenced.
  Result<> truncate_to(std::int64_t offset);
  /// Durably removes all records and restarts the log at `offset`. Pending appends fail with
  /// `closed`.
  /// Suspends. Errors: no_space (the log is as it was, or empty at its old start); else
  /// fence_reason(): the log is fenced.
  Result<> start_over_at(std::int64_t offset);
  /// Durably raises the log start to `offset`, then removes the segments below it. `offset` must
  /// not exceed `high_watermark`.
  /// Suspends. Errors: invalid_argument (offset above the watermark); else as the disk: the start
  /// has not moved.
  Result<> delete_records_before(std::int64_t offset, std::int64_t high_watermark);
  /// Removes the segments that exceed the retention limits, unless they extend past
  /// `high_watermark`.
  /// Suspends.
  /// Returns: how many were removed. Errors: as the disk.
  Result<std::uint32_t> apply_retention(std::int64_t high_watermark);

  // --- for compaction ---

  const LogSegments& segments() const { return segments_; }
  const CompactionCheckpoint& compaction() const { return compaction_; }
  /// Returns a counter that increases whenever tombstones or markers are removed from the log.
  std::uint64_t times_purged() const { return times_purged_; }
  std::uint64_t times_started_over() const { return times_started_over_; }
  /// Begins a new segment, if the active one has batches and the log takes appends. Requires: the
  /// log is not being cut.
  void close_active_segment();
  /// See Retention::wall_ms().
  std::int64_t wall_ms() { return retention_.wall_ms(); }
  const LogContext& context() const { return context_; }

  // --- damage, which the caller repairs from another replica ---

  /// Removes and returns the next damage report. A read that finds the same damage again creates a
  /// new report. Does not suspend.
  std::optional<LogDamage> take_damage() { return segments_.take_damage(log_start_); }
  /// Returns whether take_damage() may have something to report.
  bool has_damage() const { return segments_.has_damage(); }
  /// Overwrites damaged batches with another replica's copy. The copy must start at
  /// LogDamage::begin, end at LogDamage::end, or both. Suspends: a write and a sync.
  /// Returns: whether anything was different.
  /// Errors: invalid_argument (other batches were written here; nothing has changed); closed; else
  /// as the disk. A failure that may still change the file later fences the log, as with any write.
  Result<bool> repair(const Slice& batches);
  /// Durably records where a repair has failed. Suspends. Errors: closed; as the disk.
  Result<> save_unrepaired(UnrepairedRanges ranges);
  /// Returns the saved ranges. If their file cannot be read, the whole log is one range. Requires:
  /// RecoveryReport::has_unrepaired. Suspends.
  UnrepairedRanges read_unrepaired();
  /// Reads about `bytes` bytes from the disk, starting at `offset`, to find damage before a client
  /// does.
  /// Suspends.
  /// Returns: the offset at which to continue. It moves past damage, which take_damage() then
  /// reports, and past unreadable data.
  /// Errors: as read, except for those two cases.
  Result<std::int64_t> scrub(std::int64_t offset, std::size_t bytes);

  // --- what recovery has to know ---

  /// Returns the most recently recorded high watermark, which initially comes from the checkpoint.
  /// The result is at most log_end().
  std::int64_t noted_high_watermark() const { return std::min(high_watermark_, log_end_); }
  /// Sets the high watermark for the next checkpoint. `offset` must not be above what this replica
  /// knows to be committed.
  void note_high_watermark(std::int64_t offset) {
    high_watermark_ = offset;
    producers_.transactions().watermark_reached(offset);
  }
  /// Tries to record on disk that this log may have lost acknowledged records. The next open() then
  /// reports the log as damaged. Suspends.
  Result<> note_damage();
  /// Removes all damage notes, once the cluster has taken them into account in choosing a leader.
  /// Suspends. Errors: as the disk.
  Result<> forget_damage();

  // --- lifecycle ---

  /// Makes everything durable and notes that the log was closed. It accepts no appends from now on.
  /// Suspends.
  /// Errors: io_error; the log must then be recovered. Closing twice is fine.
  Result<> close();
  /// Ends all work of a log that is about to be deleted, without making anything durable. When this
  /// returns, the log does not touch its files any more, so that another log can take its
  /// directory. Waiting appends fail with `closed`. Suspends.
  /// Requires: no other call that changes the log is under way.
  void abandon();
  /// Notes on the disk how far the log is durable, so that less must be checked after a crash.
  /// Suspends.
  Result<> write_checkpoint();

  /// Changes the settings of a live log. If flush.messages is lowered to 1, the log first syncs all
  /// acknowledgeable records, so acknowledgeable_end() never decreases. Before the log starts to
  /// acknowledge unsynced records, it records that mode on disk. The note stays for as long as
  /// recovery would need it.
  /// Suspends: only if that mode changes.
  /// Errors: invalid_argument; as the disk. After a disk error, a record is acknowledged before its
  /// sync only if the old settings allowed that too.
  Result<> configure(const LogConfig& config);

  /// Returns whether work is under way on the log's own fibers.
  bool has_fibers() const { return tasks_.size() > 0; }
  bool fenced() const { return fence_.has_value(); }
  /// Returns why the log is fenced: `corrupt` if a truncation found damage, otherwise `io_error`.
  /// Every later call fails with the same error.
  /// Requires: fenced().
  const Error& fence_reason() const { return *fence_; }
  /// Returns the size of all segments, including bytes that are not written yet.
  std::uint64_t size_bytes() const { return segments_.size_bytes(); }
  std::size_t segment_count() const { return segments_.all().size(); }
  const std::string& directory() const { return directory_; }
  const LogConfig& config() const { return config_; }

  /// Returns a description of a violated invariant, or nothing. Tests and simulated runs may call
  /// it at any time, except during truncate_to() or start_over_at(). Does not suspend.
  std::optional<std::string> check_invariants() const;

 private:
  friend class LogRewrite;

  struct Queued {
    SegmentPtr segment;
    BatchHeader header;
    Slice batch;
    Counted unwritten;
  };

  PartitionLog(const LogContext& context, std::string directory, const LogConfig& config,
               RecoveredLog&& recovered);

  // partition_log.cc
  DiskTimeout timeout() const { return {context_.clock, config_.io_timeout()}; }
  Result<> check_open() const;
  void fence(const Error& cause);
  void tell_progress();
  void count_producers();

  // save.cc
  enum class Closing : std::uint8_t { no, yes };
  /// Saves the checkpoint, and with it raises the log start to `log_start` if that is higher.
  Result<> save_checkpoint(Closing closing, std::int64_t log_start = 0);
  Result<> save_files(Closing closing, std::int64_t log_start);
  Result<> save_epochs();
  Result<> note_page_cache(bool used);

  // summarizer.cc
  std::int64_t plan_summaries(std::int64_t end);
  bool needs_summary(const Segment& segment) const;
  void start_summarizer();
  Result<> save_summaries(Closing closing);

  // append.cc
  void note_producer_early(const protocol::BatchView& batch);
  std::int64_t first_offset_of(const Slice& batches) const;
  void begin_segment(std::int64_t base_offset);
  void enqueue(const BatchHeader& header, Slice batch);

  // writer.cc
  void start_writer();
  void write_queued();
  Result<> write_group(std::vector<Queued>& group);
  std::vector<Queued> next_group();

  // flusher.cc
  bool must_flush() const;
  bool must_checkpoint() const;
  void start_flusher();
  void flush_written();
  Result<> flush();
  Result<> flush_here();
  void sync_failed(const Error& cause);

  // take_back.cc
  std::vector<replication::ProducerId> forget_from(std::int64_t end, Errc why);
  void take_back(std::int64_t end, const Error& cause);
  void cut_until_done();
  Result<> cut_once();
  Result<> cut_files(std::int64_t end, EraseCause cause);
  Result<> drop_segments(EraseCause cause);

  // truncate.cc
  Result<> truncate(std::int64_t offset);
  Result<> truncate_locked(std::int64_t offset);
  Result<> promise_up_to(std::int64_t end);
  Result<> cut_saved_producers(std::int64_t end);
  Result<> drop_saved_producers();
  Result<> start_over(std::int64_t offset);
  Result<> drop_everything();
  Result<> remove_replaced_files();
  Result<> forget_compaction();
  Result<> move_empty_log(std::int64_t offset);
  Result<> read_back_producers(const std::vector<replication::ProducerId>& lost, std::int64_t end);

  // log_read.cc
  Result<> check_epochs(Segment& segment, const ReadResult& result) const;
  Result<std::optional<TimestampPosition>> batch_below(std::int64_t batch_offset,
                                                       std::int64_t upper_bound);

  // repair.cc
  Result<bool> repair_locked(const Slice& batches);

  // trim.cc
  Result<> delete_durable_before(std::int64_t offset);
  Result<std::uint32_t> retire_segments(std::int64_t high_watermark);
  Result<> raise_log_start(std::int64_t offset);

  // check_invariants.cc
  std::optional<std::string> check_caches() const;
  std::optional<std::string> check_checkpoints() const;

  // These members never change.
  const LogContext context_;
  const std::string directory_;

  LogConfig config_;

  // These members are stored on disk.
  LogSegments segments_;
  CheckpointFiles checkpoints_;
  CompactionCheckpoint compaction_;
  /// Whether unsynced records may have been acknowledged since the log was last fully synced.
  bool page_cache_;

  // These members are in memory only; log_start_ <= durable_end_ <= written_end_ <= log_end_.
  EpochCache epochs_;
  ProducerStates producers_;             // The producer state at log_end_.
  bool reading_back_producers_ = false;  // While this flag is set, producers_ is incomplete.
  std::int64_t log_start_ = 0;
  std::int64_t log_end_ = 0;
  std::int64_t written_end_ = 0;
  std::int64_t durable_end_ = 0;
  std::int64_t high_watermark_ = 0;  // This offset may be above log_end_ after a truncation.
  std::int64_t shared_end_ = 0;      // See shared_up_to().
  /// The acknowledgeable end at the time when flush.messages was lowered to 1.
  std::int64_t acknowledged_end_ = 0;
  std::uint64_t bytes_since_checkpoint_ = 0;
  std::uint64_t times_purged_ = 0;
  std::uint64_t times_started_over_ = 0;
  std::deque<Queued> queue_;
  TailCache tail_;
  Counted producer_count_;
  Counted aborted_count_;
  TakenBack taken_back_;
  std::vector<replication::ProducerBatch> batches_taken_back_;
  std::optional<Error> fence_;
  std::optional<Error> no_space_;  // The last error that a full disk caused.
  /// The files must be truncated to this offset before anything else is written or synced.
  std::optional<std::int64_t> cut_to_;
  /// While a truncation is pending, no checkpoint may claim a higher offset than this.
  std::int64_t promised_max_ = INT64_MAX;
  bool closed_ = false;
  bool writer_runs_ = false;
  bool flusher_runs_ = false;
  bool cutter_runs_ = false;
  bool summarizer_runs_ = false;
  bool summaries_due_ = false;  // Whether the summarizer has to begin another pass.
  std::function<void()> listener_;
  std::function<void()> written_listener_;
  std::function<Result<>(std::int64_t)> synced_listener_;
  Event closing_;       // close() and abandon() set this event.
  Condition progress_;  // Signals that the acknowledgeable end or the durable end has moved.
  Condition written_progress_;  // Signals that the written end has moved.

  Retention retention_;
  DeletedFiles deleted_;

  // These locks are held across suspensions. They are always taken in this order: segments_.lock(),
  // write_lock_, sync_lock_, checkpoints_.lock().
  Mutex rewrite_lock_;  // A LogRewrite takes this lock before all others and holds it throughout.
  Mutex write_lock_;    // This lock is needed to write to the last file or to truncate it.
  Mutex sync_lock_;     // This lock is needed to sync or truncate segments.

  TaskGroup tasks_;  // This member is declared last, because its fibers use all other members.
};

}  // namespace faultline
