// Finds the gaps in a damaged log. damaged_log_rewrite.cc fills them.
#include "broker/log/recovery/damaged_log.h"

#include <algorithm>
#include <utility>

#include "broker/log/recovery/bad_batch.h"
#include "broker/log/recovery/zero_filling_file.h"

namespace faultline {
namespace {

constexpr std::int64_t no_next_segment = INT64_MAX;
// Offsets inside a segment are 32-bit (LogSegments::must_roll).
constexpr std::int64_t segment_offsets_max = INT32_MAX;

}  // namespace

Result<DamagedLog> DamagedLog::open(Disk& disk, Trace& trace, DiskTimeout timeout,
                                    std::string directory,
                                    const std::optional<DurableExtent>& known) {
  LogFiles files = TRY(LogFiles::read(disk, timeout, directory, known));
  DamagedLog log(disk, trace, timeout, std::move(directory), known, std::move(files));
  return log;
}

/// Returns the offset below which all records are known to have been durable.
std::int64_t DamagedLog::durable_end() const {
  return std::max(files_.checkpoint.recovery_point, known_ ? known_->end : 0);
}

std::optional<std::int64_t> DamagedLog::noted_high_watermark() const {
  return known_ ? std::optional(std::max(files_.checkpoint.high_watermark, known_->high_watermark))
                : std::nullopt;
}

// Checks the batch's leader epoch against the known epochs, because the checksum does not cover it.
// The epochs begin at the log start, which may lie inside the batch. So its last offset decides.
bool DamagedLog::has_right_epoch(const BatchHeader& header, std::int32_t epoch_before) const {
  if (header.leader_epoch < std::max(epoch_before, 0)) return false;
  const std::optional<std::int32_t> saved = files_.epochs.epoch_at(header.last_offset());
  return saved ? *saved == header.leader_epoch : !(known_ && known_->rules_out(header));
}

Result<SegmentInspection> DamagedLog::inspect(std::int64_t offset) const {
  const auto next =
      std::ranges::upper_bound(files_.segments, offset, {}, &SegmentName::base_offset);
  const std::int64_t next_segment =
      next == files_.segments.end() ? no_next_segment : next->base_offset;
  SegmentInspection inspection;
  inspection.file = next == files_.segments.begin()
                        ? LogFiles::SegmentFile{{files_.checkpoint.log_start}}
                        : *std::prev(next);
  inspection.end = inspection.file.base_offset;

  const std::unique_ptr<ZeroFillingFile> file =
      TRY(ZeroFillingFile::open(disk_, path_of(inspection.file.text()), timeout_.deadline()));
  BatchWalker walker(*file, timeout_, 0, inspection.file.bytes);
  while (inspection.end < next_segment) {
    walker.seek(inspection.end_position);
    const Result<std::optional<BatchHeader>> header = walker.next(BatchWalker::Depth::checksums);
    if (!header && header.error() != Errc::corrupt) return header.error();
    if (header && *header && (*header)->base_offset == inspection.end &&
        has_right_epoch(**header, inspection.last_epoch)) {
      inspection.end = (*header)->next_offset();
      inspection.end_position = walker.position();
      inspection.last_epoch = (*header)->leader_epoch;
      continue;
    }

    // No valid batch follows. As in recovery, this is damage only if the missing records were
    // durable, the bytes are unreadable, or the bad batch was written completely. Otherwise it is
    // the end of the log or an interrupted write.
    const bool has_bytes = inspection.end_position < inspection.file.bytes;
    const bool is_damage =
        std::max(inspection.end, files_.checkpoint.log_start) < durable_end() ||
        file->filled_end() > inspection.end_position ||
        (has_bytes &&
         TRY(was_written_whole(*file, timeout_, inspection.end_position, inspection.file.bytes)));
    if (!is_damage) break;

    const bool falls = header && *header && (*header)->base_offset == inspection.end &&
                       (*header)->leader_epoch < inspection.last_epoch;
    if (falls && !files_.epochs.epoch_at(inspection.end - 1)) inspection.epoch_falls = true;
    const LogGap& gap =
        inspection.gaps.emplace_back(TRY(gap_after(inspection, *file, next_segment)));
    inspection.end = gap.end;
    inspection.end_position += gap.bytes;
  }

  inspection.unreadable = file->filled_end() > 0;
  return inspection;
}

/// Returns the gap that begins at the current end of the scan.
Result<LogGap> DamagedLog::gap_after(const SegmentInspection& inspection, File& file,
                                     std::int64_t next_segment) const {
  LogGap gap{.begin = inspection.end,
             .position = inspection.end_position,
             .epoch_before = std::max(inspection.last_epoch, 0)};
  const auto header_at = [&](std::uint64_t position) -> Result<std::optional<BatchHeader>> {
    const Result<BatchHeader> header =
        read_batch_header(TRY(file.read_at(position, batch_header_bytes, timeout_.deadline())));
    return header ? std::optional(*header) : std::nullopt;
  };
  const std::optional<BatchHeader> bad = TRY(header_at(gap.position));

  // The checksum does not cover the base offset, and a misdirected write leaves a valid batch at a
  // wrong position. So the offset must agree with the bad batch, the next batch, or the known end
  // of the segment.
  const auto may_follow = [&](const FoundBatch& found) -> Result<bool> {
    const BatchHeader& header = found.header;
    if (header.base_offset < gap.begin || header.base_offset - gap.begin > segment_offsets_max)
      return false;
    if (header.next_offset() > next_segment || !has_right_epoch(header, inspection.last_epoch))
      return false;

    if (bad && gap.position + bad->bytes == found.position &&
        gap.begin + bad->last_offset_delta + 1 == header.base_offset)
      return true;
    if (const std::optional<BatchHeader> next = TRY(header_at(found.position + header.bytes)))
      if (next->base_offset == header.next_offset()) return true;

    if (found.position + header.bytes != inspection.file.bytes) return false;
    if (next_segment != no_next_segment) return header.next_offset() == next_segment;
    // After a power loss the known end may be out of date. If the last batch follows a lost write,
    // nothing else could confirm its offset.
    return header.next_offset() == durable_end() || (!bad && header.next_offset() > durable_end());
  };

  const std::optional<FoundBatch> later =
      TRY(find_later_batch(file, timeout_, gap.position, inspection.file.bytes, may_follow));
  gap.bytes = (later ? later->position : inspection.file.bytes) - gap.position;
  gap.end = later ? later->header.base_offset : next_segment;
  if (later) {
    gap.epoch_after = later->header.leader_epoch;
  } else if (gap.end != no_next_segment && !files_.epochs.epoch_at(gap.begin)) {
    gap.epoch_after = TRY(epoch_after_segment(gap));
  }
  if (gap.end != no_next_segment) return gap;

  gap.ends_log = true;
  gap.end = durable_end();
  if (known_ && known_->end == gap.end) gap.epoch_after = known_->leader_epoch;
  if (gap.end > gap.begin) return gap;
  // The gap is past the durable end, so only the damaged batch's header can give its number of
  // offsets.
  gap.is_past_known_end = true;
  gap.end = bad && !bad->thinned ? gap.begin + bad->last_offset_delta + 1 : gap.begin + 1;
  return gap;
}

/// Returns LogGap::epoch_after for a gap that reaches up to the next segment.
Result<std::int32_t> DamagedLog::epoch_after_segment(const LogGap& gap) const {
  const auto follows = [&](const FoundBatch& found) {
    return found.header.base_offset >= gap.end && has_right_epoch(found.header, gap.epoch_before);
  };
  for (const LogFiles::SegmentFile& segment : files_.segments) {
    if (segment.base_offset < gap.end || segment.bytes == 0) continue;
    const std::unique_ptr<ZeroFillingFile> file =
        TRY(ZeroFillingFile::open(disk_, path_of(segment.text()), timeout_.deadline()));
    BatchWalker walker(*file, timeout_, 0, segment.bytes);
    const Result<std::optional<BatchHeader>> first = walker.next(BatchWalker::Depth::checksums);
    if (!first && first.error() != Errc::corrupt) return first.error();
    if (first && *first && follows({.header = **first})) return (*first)->leader_epoch;

    const std::optional<FoundBatch> later =
        TRY(find_later_batch(*file, timeout_, 0, segment.bytes, follows));
    if (later) return later->header.leader_epoch;
  }
  // An extent that ends before the gap's end does not limit the epochs of the gap.
  return known_ && known_->end >= gap.end ? known_->leader_epoch : -1;
}

Result<DurableExtent> DamagedLog::extent_of_files() const {
  const DamagedLog all_durable(disk_, trace_, timeout_, directory_, DurableExtent{.end = INT64_MAX},
                               files_);
  const std::int64_t start = files_.checkpoint.log_start;
  std::int64_t end = start;

  for (auto segment = files_.segments.rbegin(); segment != files_.segments.rend() && end == start;
       ++segment) {
    const SegmentInspection inspection = TRY(all_durable.inspect(segment->base_offset));
    const bool ends_in_gap =
        !inspection.gaps.empty() && inspection.gaps.back().end == inspection.end;
    const std::int64_t good_end = ends_in_gap ? inspection.gaps.back().begin : inspection.end;
    if (good_end > segment->base_offset) end = std::max(start, good_end);
  }
  return DurableExtent{.log_start = start, .end = end, .high_watermark = end};
}

Result<DurableExtent> DamagedLog::former_extent() const {
  const SegmentInspection last = TRY(inspect(INT64_MAX));
  const std::int64_t start = files_.checkpoint.log_start;
  const std::int64_t end = std::max({last.end, durable_end(), start});
  const std::int32_t seen = std::max(last.last_epoch, known_ ? known_->leader_epoch : -1);
  return DurableExtent{.log_start = start,
                       .end = end,
                       .leader_epoch = files_.epochs.last_written(start, end).value_or(seen)};
}

}  // namespace faultline
