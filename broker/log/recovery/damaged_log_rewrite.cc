// Fills the gaps of a damaged log, or truncates the log at a gap.
#include <algorithm>
#include <utility>

#include "broker/compaction/thinned_batch.h"
#include "broker/log/checkpoint/producer_checkpoint.h"
#include "broker/log/recovery/damaged_log.h"
#include "broker/log/recovery/zero_filling_file.h"
#include "broker/log/summary/segment_summary.h"

namespace faultline {

namespace {

/// Returns whether `batches` contains a batch of leader epoch `epoch` that begins at or before
/// `offset`.
bool reaches_epoch(Slice batches, std::int32_t epoch, std::int64_t offset) {
  for (;;) {
    const Result<BatchHeader> header = read_batch_header(batches);
    if (!header || header->bytes > batches.size() || header->base_offset > offset) return false;
    if (header->leader_epoch == epoch) return true;
    batches = batches.from(header->bytes);
  }
}

}  // namespace

/// The new file of a segment. It accepts only batches with consecutive offsets.
class DamagedLog::Draft {
 public:
  Draft(File& file, DiskTimeout timeout, std::int64_t base_offset)
      : file_(file), timeout_(timeout), end_(base_offset) {}

  std::int64_t end() const { return end_; }
  std::uint64_t bytes() const { return written_bytes_ + pending_bytes_; }

  /// Requires: the checksums are verified.
  /// Errors: corrupt (the offsets are not consecutive), and disk errors.
  Result<> add(const Slice& batches) {
    constexpr std::size_t write_bytes = 256 << 10;
    for (Slice rest = batches; !rest.empty();) {
      const BatchHeader header = TRY(read_batch_header(rest));
      if (header.base_offset != end_)
        return Error(Errc::corrupt, "the segment has changed since it was scanned");
      end_ = header.next_offset();
      rest = rest.from(header.bytes);
    }

    pending_.push_back(batches);
    pending_bytes_ += batches.size();
    return pending_bytes_ < write_bytes ? Result<>() : flush();
  }

  /// Copies the valid batches of `old` between the file positions `from` and `to`.
  Result<> copy(File& old, std::uint64_t from, std::uint64_t to) {
    BatchWalker walker(old, timeout_, from, to);
    while (TRY(walker.next(BatchWalker::Depth::checksums))) TRY(add(walker.batch()));
    return {};
  }

  Result<> flush() {
    if (pending_.empty()) return {};
    const std::vector<Slice> joined{concatenate(std::exchange(pending_, {}))};
    TRY(file_.write_at(written_bytes_, joined, timeout_.deadline()));
    written_bytes_ += std::exchange(pending_bytes_, 0);
    return {};
  }

 private:
  File& file_;
  const DiskTimeout timeout_;
  std::int64_t end_;
  std::uint64_t written_bytes_ = 0;
  std::vector<Slice> pending_;
  std::size_t pending_bytes_ = 0;
};

// Epochs never decrease. So even without the epoch file, a gap's epoch is known if the batches on
// both sides have the same epoch.
std::optional<std::int32_t> DamagedLog::epoch_in(const LogGap& gap, std::int64_t offset) const {
  if (const std::optional<std::int32_t> saved = files_.epochs.epoch_at(offset)) return saved;
  return gap.epoch_before == gap.epoch_after ? std::optional(gap.epoch_before) : std::nullopt;
}

Result<Slice> DamagedLog::originals(const LogGap& gap, std::int64_t offset,
                                    const Slice& batches) const {
  // Without the epoch file, a gap's epochs may be unknown. But if two logs each have a batch of the
  // same epoch, the logs are equal up to the earlier of these batches. So the other replica's
  // batches are correct up to its first batch of the epoch that follows the gap.
  const bool leads_to_next_epoch = reaches_epoch(batches, gap.epoch_after, gap.end);

  std::size_t bytes = 0;
  for (std::int64_t next = offset; next < gap.end;) {
    const Result<BatchHeader> header = read_batch_header(batches.from(bytes));
    if (!header || header->bytes > batches.size() - bytes || header->thinned) break;
    // If the log starts inside a batch, that batch begins before the wanted offset.
    const bool holds_start = next == files_.checkpoint.log_start &&
                             header->base_offset >= gap.begin && header->base_offset < next;
    const bool fits = (header->base_offset == next || holds_start) &&
                      header->next_offset() > next &&
                      (header->next_offset() <= gap.end || gap.ends_log);

    const std::optional<std::int32_t> epoch = epoch_in(gap, header->last_offset());
    if (!fits || (epoch ? *epoch != header->leader_epoch
                        : !leads_to_next_epoch || header->leader_epoch > gap.epoch_after))
      break;
    if (!batch_checksum_matches(batches.part(bytes, header->bytes))) break;
    bytes += header->bytes;
    next = header->next_offset();
  }

  if (bytes == 0)
    return Error(Errc::not_found,
                 "the other replica does not have the batch that was written here");
  return batches.part(0, bytes);
}

Slice DamagedLog::fillers(const LogGap& gap, std::int64_t offset) const {
  std::vector<Slice> batches;
  while (offset < gap.end) {
    std::int64_t end = offset + std::min<std::int64_t>(gap.end - offset, INT32_MAX);
    for (const EpochStart& entry : files_.epochs.entries()) {
      if (entry.start_offset > offset) end = std::min(end, entry.start_offset);
    }
    batches.push_back(
        compaction::filler(offset, end, epoch_in(gap, offset).value_or(gap.epoch_before), false)
            .bytes());
    offset = end;
  }
  return concatenate(batches);
}

// Batches below the log start are deleted, so possibly no replica has them. Empty batches fill
// their offsets.
Result<> DamagedLog::fill(Draft& draft, const LogGap& gap, const Source& source) const {
  const std::int64_t start = files_.checkpoint.log_start;
  if (gap.begin == gap.end) return {};
  if (gap.end <= start) return draft.add(fillers(gap, gap.begin));
  while (draft.end() < gap.end) {
    const Slice batches = TRY(source(gap, std::max(draft.end(), start)));
    LogGap deleted = gap;
    deleted.end = TRY(read_batch_header(batches)).base_offset;
    if (deleted.end > draft.end()) TRY(draft.add(fillers(deleted, draft.end())));
    TRY(draft.add(batches));
  }
  return {};
}

Result<> DamagedLog::check_source(const SegmentInspection& inspection, const Source& source) const {
  for (const LogGap& gap : inspection.gaps) {
    // Only the filled gaps before it show whether one past the known end needs a source.
    if (gap.is_past_known_end && inspection.gaps.size() > 1) continue;
    const std::int64_t first = std::max(gap.begin, files_.checkpoint.log_start);
    if (first < gap.end) TRY(source(gap, first));
  }
  return {};
}

Result<> DamagedLog::rewrite(const SegmentInspection& inspection, const Source& source,
                             bool compacted) const {
  const std::string path = path_of(inspection.file.text());
  const std::string draft_path = path + std::string(draft_suffix);
  Result<> unsummarized = eraser().remove(summary_path_of(path), EraseCause::own_file);
  if (!unsummarized && unsummarized.error() != Errc::not_found) return unsummarized;
  TRY(disk_.sync_dir(directory_, timeout_.deadline()));

  const auto write_draft = [&]() -> Result<> {
    const std::unique_ptr<ZeroFillingFile> old =
        TRY(ZeroFillingFile::open(disk_, path, timeout_.deadline()));
    const std::unique_ptr<File> file =
        TRY(disk_.open(draft_path, OpenMode::create, timeout_.deadline()));
    TRY(eraser().truncate(*file, draft_path, 0, EraseCause::own_file));
    Draft draft(*file, timeout_, inspection.file.base_offset);

    std::uint64_t position = 0;
    for (const LogGap& gap : inspection.gaps) {
      TRY(draft.copy(*old, position, gap.position));
      const std::uint64_t before = draft.bytes();
      // A misdirected write can leave the last batches in the middle of the file, and the rest then
      // looks like one more. There was none if the known batches are as long as the whole file.
      if (!gap.is_past_known_end || before < inspection.file.bytes) TRY(fill(draft, gap, source));
      const bool may_differ =
          !compacted || gap.ends_log || gap.end <= std::max(gap.begin, files_.checkpoint.log_start);
      if (!may_differ && draft.bytes() - before != gap.bytes)
        return Error(Errc::not_found, "the batches here were compacted");
      position = gap.position + gap.bytes;
    }
    TRY(draft.copy(*old, position, inspection.end_position));

    TRY(draft.flush());
    return file->sync(timeout_.deadline());
  };

  if (Result<> written = write_draft(); !written) {
    // If this removal fails, the draft is removed when the log is next opened.
    static_cast<void>(eraser().remove(draft_path, EraseCause::own_file));
    return written;
  }

  const bool drops_end = inspection.end_position < inspection.file.bytes ||
                         (!inspection.gaps.empty() && inspection.gaps.back().ends_log);
  if (drops_end) TRY(leave_note(disk_, directory_, torn_file, timeout_.deadline()));
  TRY(eraser().replace(draft_path, path, EraseCause::repair));
  return disk_.sync_dir(directory_, timeout_.deadline());
}

// The compacted part of a log cannot be truncated: that could drop a record whose older versions
// are already gone. A log also must not end with a wrong leader epoch.
bool DamagedLog::can_cut(const SegmentInspection& inspection) const {
  return files_.checkpoint_state == LogFiles::Checkpoint::read && !inspection.gaps.empty() &&
         !inspection.epoch_falls &&
         inspection.gaps.front().begin >=
             std::max(files_.checkpoint.log_start, files_.compaction.reach);
}

Result<std::int64_t> DamagedLog::first_lacking(const SegmentInspection& inspection,
                                               const Source& source) const {
  for (const LogGap& gap : inspection.gaps) {
    for (std::int64_t offset = gap.begin; offset < gap.end;) {
      const Result<Slice> batches = source(gap, offset);
      if (!batches)
        return batches.error() == Errc::not_found ? Result<std::int64_t>(offset) : batches.error();
      for (Slice rest = *batches; !rest.empty();) {
        const BatchHeader header = TRY(read_batch_header(rest));
        offset = header.next_offset();
        rest = rest.from(header.bytes);
      }
    }
  }
  return inspection.gaps.front().begin;
}

// The checkpoint is lowered first, so that it never claims more records than the log has.
Result<> DamagedLog::cut(SegmentInspection inspection, std::int64_t end,
                         const Source& source) const {
  TRY(leave_note(disk_, directory_, torn_file, timeout_.deadline()));
  LogCheckpoint lowered = files_.checkpoint;
  lowered.recovery_point = std::min(lowered.recovery_point, end);
  lowered.high_watermark = std::min(lowered.high_watermark, end);
  lowered.clean = false;
  TRY(replace_file(disk_, path_of(checkpoint_file), lowered.encode(), timeout_.deadline()));

  // Recovery does not verify the headers that the producer file covers, so that file must not cover
  // more than the log.
  const std::optional<Slice> saved = TRY(read_log_file(disk_, timeout_, path_of(producer_file)));
  if (const auto producers = ProducerCheckpoint::decode(saved.value_or(Slice()));
      producers && producers->end_offset > end) {
    TRY(eraser().remove(path_of(producer_file), EraseCause::own_file));
  }

  std::erase_if(inspection.gaps, [&](const LogGap& gap) { return gap.begin > end; });
  LogGap& last = inspection.gaps.back();
  last.end = end;
  last.bytes = 0;
  last.ends_log = false;
  inspection.end_position = last.position;

  for (auto later = files_.segments.rbegin();
       later != files_.segments.rend() && later->base_offset > inspection.file.base_offset; ++later)
    TRY(eraser().remove(path_of(later->text()), EraseCause::repair));
  return rewrite(inspection, source, false);
}

Result<> DamagedLog::raise_start(std::int64_t offset) const {
  LogCheckpoint raised = files_.checkpoint;
  raised.log_start = std::max(raised.log_start, offset);
  raised.recovery_point = std::max(raised.recovery_point, offset);
  raised.high_watermark = std::max(raised.high_watermark, offset);
  raised.clean = false;
  return replace_file(disk_, path_of(checkpoint_file), raised.encode(), timeout_.deadline());
}

Result<> DamagedLog::note_salvage() const {
  TRY(leave_note(disk_, directory_, salvage_file, timeout_.deadline()));
  return {};
}

Result<> DamagedLog::replace_checkpoint() const {
  return replace_file(disk_, path_of(checkpoint_file), files_.checkpoint.encode(),
                      timeout_.deadline());
}

}  // namespace faultline
