// Segment: one file of a partition's log. It holds consecutive batches, and is named after the
// offset of its first batch.
//
// A segment tracks how much of its file is written and synced, but leaves all decisions to the log.
// Only the last segment of a log grows. Every read checks each batch's offset to detect misdirected
// writes, and its checksum to detect bit rot. A mismatch fails with `corrupt`.
//
// The index entries that the segment's summary holds are loaded at their first use, and released
// after its file is closed (summary_file.cc).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "broker/log/log_commons.h"
#include "broker/log/segment/batch_walker.h"
#include "broker/log/segment/segment_name.h"
#include "broker/log/segment/sparse_index.h"
#include "broker/log/summary/segment_summary.h"
#include "broker/log/tail_cache.h"
#include "runtime/disk.h"
#include "runtime/erase.h"
#include "runtime/sync.h"

namespace faultline {

/// The suffix of a file whose segment has left the log and is waiting to be deleted.
inline constexpr std::string_view deleted_suffix = ".deleted";

class Segment {
 public:
  Segment(std::string_view directory, std::int64_t base_offset, std::uint64_t index_interval_bytes,
          Time now);
  ~Segment();
  Segment(const Segment&) = delete;
  Segment& operator=(const Segment&) = delete;

  /// From now on the segment and its open file are counted in `commons`, unless it is null.
  void count_in(LogCommons* commons);
  /// Marks a segment that no longer grows but needs a sync before it can be sealed.
  void begin_closing() { closing_ = Counted(commons_, &LogCommons::closing_segments, 1); }

  // These members never change.
  const std::int64_t base_offset;

  // These members never change once the segment is in a log.
  std::string path;
  std::int64_t generation = 0;  // See SegmentName::generation.

  // These members change, and exist only in memory.
  std::int64_t next_offset;          // The offset after the written batches.
  std::uint64_t written_bytes = 0;   // The total size of the complete batches in the file.
  std::uint64_t synced_bytes = 0;    // The written bytes that a successful sync covers.
  std::uint64_t assigned_bytes = 0;  // The bytes that are written, being written, or queued.
  std::size_t largest_batch_bytes = 0;
  bool name_durable = false;
  bool thinned = false;  // Whether any batch in the segment is thinned.
  bool purged = false;   // Whether any batch in the segment is purged.
  /// The monotonic time of the first append. After a restart, it is derived from the first batch's
  /// timestamp.
  Time first_append;
  Time last_append;
  SparseIndex index;  // It has all of its entries only during use_index().
  /// The offsets at or near which a read has found corrupted bytes.
  std::set<std::int64_t> suspects;
  /// The offset of a read that failed with a disk error.
  std::optional<std::int64_t> read_failed_at;

  /// Adds a batch whose write has completed.
  void add(const BatchHeader& header);

  /// Opens the file for reading and writing: creates it, or empties the one of an earlier call.
  /// Sets any other file of that name aside. Requires: nothing is written yet.
  Result<> create(Disk& disk, Trace& trace, DiskTimeout timeout);
  /// Returns the open file for reading. A closed file is opened read-only, which also works on a
  /// read-only disk.
  /// Errors: as Disk::open.
  Result<std::shared_ptr<File>> file(Disk& disk, DiskTimeout timeout);
  /// Like file(), but opens the file for writing too.
  Result<std::shared_ptr<File>> writable_file(Disk& disk, DiskTimeout timeout);
  bool is_open() const { return file_ != nullptr; }
  /// Returns whether a file with this segment's name may exist.
  bool has_file() const { return written_bytes != 0 || is_open(); }
  /// Thins the index and releases the file, which closes when the reads in progress have finished.
  /// Call it when the segment has stopped growing.
  void seal();

  /// Reads whole batches, starting with the batch that holds `offset`.
  /// Requires: base_offset <= offset < next_offset.
  /// Errors: corrupt (a batch is invalid, and none of its bytes are returned); otherwise as
  /// File::read_at.
  Result<ReadResult> read(Disk& disk, DiskTimeout timeout, std::int64_t offset,
                          const ReadLimits& limits);

  /// Returns the base offset of the first batch with a timestamp of at least `timestamp`, or
  /// `next_offset` if there is none. Batches that end at or before `from` are skipped. Errors: as
  /// find.
  Result<std::int64_t> batch_at_timestamp(Disk& disk, DiskTimeout timeout, std::int64_t timestamp,
                                          std::int64_t from);

  struct Newest {
    std::int64_t timestamp = SparseIndex::no_timestamp;
    std::int64_t batch_offset = 0;
  };

  /// Returns the batch with the greatest timestamp, or the first such batch in a tie. Only batches
  /// whose end offset is in (`from`, `to`] count.
  Result<Newest> newest_batch(Disk& disk, DiskTimeout timeout, std::int64_t from, std::int64_t to);

  /// Truncates the file at the start of the batch that holds `offset`, and rebuilds the index. Does
  /// not sync.
  /// Requires: base_offset <= offset < next_offset.
  Result<> cut(Disk& disk, Trace& trace, DiskTimeout timeout, std::int64_t offset,
               EraseCause cause);
  /// Returns a counter that cut() increments both before and after truncating the file. While it is
  /// odd, the file may be shorter than `written_bytes`.
  std::uint64_t cuts() const { return cuts_; }

  /// Rebuilds the index, and all else that a summary has, from the batch headers in the file.
  /// Errors: as find. An error leaves them unchanged.
  Result<> index_again(Disk& disk, DiskTimeout timeout);
  /// Notes that the index may come from damaged headers. The segment gets no summary until
  /// index_again() succeeds.
  void doubt_index() { in_doubt_ = true; }
  bool is_index_in_doubt() const { return in_doubt_; }
  /// Returns whether the index has entries for all parts of the file.
  bool has_whole_index() const { return unloaded_bytes_ == 0 && !index_has_gap_; }

  struct EndIndexUse {
    void operator()(Segment* segment) const { --segment->index_users_; }
  };
  using IndexUse = std::unique_ptr<Segment, EndIndexUse>;
  /// Loads the index, and keeps it in memory while the result lives. Builds it from the headers if
  /// the summary is lost. Suspends only if the index is not in memory.
  /// Errors: as Disk::open and File::read_at.
  Result<IndexUse> use_index(Disk& disk, DiskTimeout timeout);
  /// Frees the index if the summary has it, the file is closed, and no damage waits for a repair.
  void release_index();
  /// Estimates the position of the batch that holds `offset`. Without the index, returns the start
  /// of the part that may hold it, or the end of that part if `rounds_up`.
  std::uint64_t position_near(std::int64_t offset, bool rounds_up) const;

  /// Describes the written batches.
  SegmentSummary summary() const;
  /// Begins with the batches that the summary on the disk describes. Requires: nothing is added
  /// yet.
  void restore(const SegmentSummary& saved);
  bool has_summary() const { return saved_.bytes != 0; }
  /// Notes an earlier result of summary(), whose batches have become durable.
  void note_durable(const SegmentSummary& durable) { durable_ = durable; }
  /// Chooses what the next summary covers: the batches below `end`, which are durable.
  void plan_summary(std::int64_t end);
  /// Returns whether the planned summary covers more than the saved one, and may be written.
  bool needs_summary(std::int64_t recovery_point) const;
  /// Returns how far the saved producer state must reach for the planned summary to be believed.
  std::int64_t planned_producers_end() const { return planned_.producers_end; }
  /// Notes damage below the log start. Only a start that walks the segment can replace that, so the
  /// segment must lose its summary.
  void demand_walk() { in_doubt_ = needs_walk_ = true; }
  bool must_lose_summary() const { return needs_walk_ && summary_reach_ > 0; }
  /// Writes the planned summary. Requires: no durable batch changes meanwhile. Errors: as the disk.
  Result<> save_summary(Disk& disk, DiskTimeout timeout, bool syncs);
  /// Removes the summary if it may cover batches from `from` on. Call this before they change. Does
  /// not sync. Errors: as Disk::remove.
  Result<> remove_summary(const Eraser& eraser, std::int64_t from = 0);

  /// The batches between two adjacent index entries. Their position is known without reading them.
  struct Run {
    std::int64_t base_offset = 0;
    std::int64_t next_offset = 0;
    std::uint64_t position = 0;
    std::uint64_t bytes = 0;
  };
  /// Returns the run that holds `offset`, which is long unless has_whole_index().
  /// Requires: base_offset <= offset < next_offset.
  Run run_of(std::int64_t offset) const;

  /// Returns whether the index and the position of the last read lie inside the file.
  bool knows_its_bytes() const {
    return index.ends_below(written_bytes) &&
           (read_on_offset_ < 0 || read_on_position_ <= written_bytes);
  }

  struct Location {
    std::uint64_t position = 0;
    BatchHeader header;
  };

  /// Returns the file position and header of the batch that holds `offset`.
  /// Errors: corrupt; otherwise as File::read_at.
  Result<Location> find(Disk& disk, DiskTimeout timeout, std::int64_t offset);
  /// Checks the checksum of a batch that find() has returned: find() reads only headers.
  /// Errors: corrupt; otherwise as File::read_at.
  Result<> verify(Disk& disk, DiskTimeout timeout, const Location& location);

 private:
  template <class Visit>
  Result<> walk(Disk& disk, DiskTimeout timeout, std::uint64_t position, std::int64_t expected,
                Visit&& visit, BatchWalker::Depth depth = BatchWalker::Depth::headers);
  Error corrupt_at(std::uint64_t position, std::string_view what) const;
  void keep_for_reads(std::shared_ptr<File> opened);
  using VisitHeader = std::function<bool(std::uint64_t position, const BatchHeader& header)>;
  Result<> visit_headers(Disk& disk, DiskTimeout timeout, const VisitHeader& visit);
  Result<IndexUse> use_index_at(Disk& disk, DiskTimeout timeout, std::int64_t offset);

  // summary_file.cc
  void take_contents(const SegmentSummary& summary);
  Result<std::vector<SparseIndex::Entry>> read_index(Disk& disk, DiskTimeout timeout) const;
  Result<> load_index(Disk& disk, DiskTimeout timeout);
  Result<> rebuild_index(Disk& disk, DiskTimeout timeout);

  LogCommons* commons_ = nullptr;
  Counted counted_;
  Counted closing_;
  /// Reads in progress share the file, and can continue after the segment is deleted.
  std::shared_ptr<File> file_;
  bool writable_ = false;
  bool owns_file_ = false;  // Whether this segment has opened the file for writing before.
  std::uint64_t cuts_ = 0;
  // The end of the last read from the file. A sequential consumer continues there without a search.
  std::int64_t read_on_offset_ = -1;
  std::uint64_t read_on_position_ = 0;

  // See SegmentSummary.
  std::int64_t first_timestamp_ = SparseIndex::no_timestamp;
  std::int64_t producers_end_ = 0;
  BatchMark last_;
  // These three have 0 bytes if there is none.
  SegmentSummary durable_;
  SegmentSummary planned_;
  SegmentSummary saved_;            // What the summary's file is known to hold.
  std::int64_t summary_reach_ = 0;  // That file covers no more, even after a failed write.

  std::uint64_t unloaded_bytes_ = 0;  // The index in memory has no entries below this position.
  std::uint32_t index_users_ = 0;
  bool in_doubt_ = false;       // See doubt_index().
  bool needs_walk_ = false;     // See demand_walk().
  bool index_has_gap_ = false;  // Whether a damaged header has stopped the index from being built.
  Mutex loading_;
};

}  // namespace faultline
