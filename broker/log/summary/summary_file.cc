// The part of Segment that writes and removes its summary, and that loads and releases its index.
//
// A summary is overwritten in place. After a crash the file may have an older summary of the same
// bytes, or fail its checksum. It is removed and not emptied, because a write that has timed out
// may still land in it.
#include <algorithm>
#include <utility>

#include "broker/catalog/probes.h"
#include "broker/log/segment/segment.h"
#include "runtime/small_files.h"

namespace faultline {

SegmentSummary Segment::summary() const {
  return {.base_offset = base_offset,
          .generation = generation,
          .next_offset = next_offset,
          .bytes = written_bytes,
          .largest_batch_bytes = largest_batch_bytes,
          .first_timestamp = first_timestamp_,
          .max_timestamp = index.max_timestamp(),
          .max_timestamp_offset = index.max_timestamp_offset(),
          .producers_end = producers_end_,
          .last = last_,
          .thinned = thinned,
          .purged = purged};
}

// Takes all but the segment's end and its index.
void Segment::take_contents(const SegmentSummary& summary) {
  largest_batch_bytes = static_cast<std::size_t>(summary.largest_batch_bytes);
  first_timestamp_ = summary.first_timestamp;
  producers_end_ = summary.producers_end;
  last_ = summary.last;
  thinned = summary.thinned;
  purged = summary.purged;
}

void Segment::restore(const SegmentSummary& saved) {
  ENSURE(written_bytes == 0);
  take_contents(saved);
  next_offset = saved.next_offset;
  written_bytes = unloaded_bytes_ = saved.bytes;
  index.continue_after(saved.max_timestamp, saved.max_timestamp_offset);
  saved_ = saved;
  summary_reach_ = saved.next_offset;
}

void Segment::plan_summary(std::int64_t end) {
  if (next_offset <= end) {
    planned_ = summary();
  } else if (durable_.next_offset <= end && durable_.bytes > planned_.bytes) {
    planned_ = durable_;
  }
}

bool Segment::needs_summary(std::int64_t recovery_point) const {
  return !in_doubt_ && planned_.bytes > saved_.bytes && planned_.next_offset <= recovery_point;
}

Result<> Segment::save_summary(Disk& disk, DiskTimeout timeout, bool syncs) {
  const SegmentSummary summary = planned_;
  const IndexUse use = TRY(use_index(disk, timeout));
  if (in_doubt_) return {};
  const Slice content =
      encode_summary(summary, index.sample(summary.bytes, sealed_index_interval_bytes));

  const bool is_new = !has_summary();
  saved_ = {};
  summary_reach_ = std::max(summary_reach_, summary.next_offset);
  const std::unique_ptr<File> file =
      TRY(disk.open(summary_path_of(path), OpenMode::create, timeout.deadline()));
  TRY(file->write_at(0, std::span<const Slice>(&content, 1), timeout.deadline()));
  if (syncs) TRY(file->sync(timeout.deadline()));
  if (syncs && is_new) TRY(disk.sync_dir(parent_path(path), timeout.deadline()));
  saved_ = summary;
  reachable(probes::summary_saved);
  return {};
}

Result<> Segment::remove_summary(const Eraser& eraser, std::int64_t from) {
  if (durable_.next_offset > from) durable_ = {};
  if (planned_.next_offset > from) planned_ = {};
  if (summary_reach_ <= from) return {};
  saved_ = {};
  Result<> removed = eraser.remove(summary_path_of(path), EraseCause::own_file);
  if (!removed && removed.error() != Errc::not_found) return removed;
  summary_reach_ = 0;
  return {};
}

Result<Segment::IndexUse> Segment::use_index(Disk& disk, DiskTimeout timeout) {
  ++index_users_;
  IndexUse use(this);
  if (unloaded_bytes_ != 0) TRY(load_index(disk, timeout));
  return use;
}

Result<std::vector<SparseIndex::Entry>> Segment::read_index(Disk& disk, DiskTimeout timeout) const {
  const SegmentSummary expected = saved_;
  if (expected.bytes != unloaded_bytes_) return Error(Errc::not_found);
  const std::unique_ptr<File> file =
      TRY(disk.open(summary_path_of(path), OpenMode::read, timeout.deadline()));
  const Slice content = TRY(file->read_at(0, summary_file_bytes_max(expected), timeout.deadline()));
  return decode_index(content, expected);
}

// A truncation or a repair may rebuild the whole index while this function is suspended.
Result<> Segment::load_index(Disk& disk, DiskTimeout timeout) {
  const Mutex::Guard alone = TRY(loading_.lock());
  if (unloaded_bytes_ == 0) return {};
  Result<std::vector<SparseIndex::Entry>> entries = read_index(disk, timeout);
  if (unloaded_bytes_ == 0) return {};
  if (!entries) {
    return content_is_lost(entries.error()) ? rebuild_index(disk, timeout)
                                            : Result<>(entries.error());
  }
  reachable(probes::index_loaded);
  index.prepend(std::move(*entries));
  unloaded_bytes_ = 0;
  return {};
}

// If a header is damaged, the batches before it are indexed, and can be read.
Result<> Segment::rebuild_index(Disk& disk, DiskTimeout timeout) {
  reachable(probes::index_rebuilt);
  saved_ = {};
  const std::uint64_t end = unloaded_bytes_;
  SparseIndex found(sealed_index_interval_bytes);
  Result<> walked =
      visit_headers(disk, timeout, [&](std::uint64_t position, const BatchHeader& header) {
        found.add(header.base_offset, position, header.newest_record_ms());
        return position + header.bytes < end;
      });
  if (!walked && walked.error() != Errc::corrupt) return walked;
  if (unloaded_bytes_ == 0) return {};
  index.prepend(found.sample(end, sealed_index_interval_bytes));
  unloaded_bytes_ = 0;
  if (!walked) in_doubt_ = index_has_gap_ = true;
  return {};
}

// take_damage() needs the index for the suspects, and cannot wait for it.
void Segment::release_index() {
  const bool is_needed = is_open() || index_users_ != 0 || !suspects.empty();
  if (is_needed || saved_.bytes != written_bytes) return;
  index.continue_after(index.max_timestamp(), index.max_timestamp_offset());
  unloaded_bytes_ = written_bytes;
}

}  // namespace faultline
