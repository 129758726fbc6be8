#include "broker/log/segment/log_segments.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "base/check.h"
#include "broker/catalog/bugs.h"
#include "broker/log/trace_points.h"

namespace faultline {

LogSegments::LogSegments(const LogContext& context, const std::string& directory,
                         const LogConfig& config, std::vector<SegmentPtr> segments)
    : context_(context), directory_(directory), config_(config), segments_(std::move(segments)) {
  ENSURE(!segments_.empty());
  for (const SegmentPtr& segment : segments_) {
    segment->count_in(context_.commons);
    generation_ = std::max(generation_, segment->generation);
  }
}

SegmentPtr LogSegments::make(std::int64_t base_offset) const {
  const auto interval = static_cast<std::uint64_t>(config_.index_interval_bytes);
  SegmentPtr segment =
      std::make_shared<Segment>(directory_, base_offset, interval, context_.clock.now());
  segment->count_in(context_.commons);
  return segment;
}

SegmentPtr LogSegments::holding(std::int64_t offset) const {
  const auto after = std::upper_bound(
      segments_.begin(), segments_.end(), offset,
      [](std::int64_t wanted, const SegmentPtr& segment) { return wanted < segment->base_offset; });
  ENSURE(after != segments_.begin());
  return *std::prev(after);
}

bool LogSegments::contains(const SegmentPtr& segment) const {
  return segment->base_offset >= first()->base_offset && holding(segment->base_offset) == segment;
}

std::uint64_t LogSegments::size_bytes() const {
  std::uint64_t bytes = 0;
  for (const SegmentPtr& segment : segments_) bytes += segment->assigned_bytes;
  return bytes;
}

std::uint64_t LogSegments::bytes_between(std::int64_t offset, std::int64_t end) const {
  std::uint64_t bytes = 0;
  for (auto segment = segments_.rbegin();
       segment != segments_.rend() && (*segment)->next_offset > offset; ++segment) {
    bytes += (*segment)->position_near(end, /*rounds_up=*/true) -
             (*segment)->position_near(offset, /*rounds_up=*/false);
  }
  return std::max<std::uint64_t>(bytes, 1);
}

// --- growing ---

bool LogSegments::must_roll(const BatchHeader& header) const {
  const Segment& active = *segments_.back();
  if (active.assigned_bytes == 0) return false;
  // Offsets inside a segment are 32-bit in Kafka's index files.
  if (header.last_offset() - active.base_offset > std::numeric_limits<std::int32_t>::max())
    return true;

  // Tiny segments must not use up the broker's descriptors and memory.
  constexpr std::uint64_t small_segment_bytes = 64 << 20;
  const LogCommons* commons = context_.commons;
  const bool too_many =
      commons != nullptr && (commons->segments.full() || commons->closing_segments.full());
  if (too_many && active.assigned_bytes < small_segment_bytes) return false;

  const std::int64_t bytes_max =
      std::min(config_.segment_bytes, context_.disk_budget().segment_bytes_max);
  if (active.assigned_bytes + header.bytes > static_cast<std::uint64_t>(bytes_max)) return true;
  if (context_.clock.now() - active.first_append >= std::chrono::milliseconds(config_.segment_ms))
    return true;
  return context_.buggify.fires("log.tiny_segment");
}

void LogSegments::roll(std::int64_t base_offset) {
  Segment& previous = *segments_.back();
  previous.begin_closing();
  // If the segment is not fully synced yet, sync() seals it later.
  if (previous.synced_bytes == previous.assigned_bytes) previous.seal();
  segments_.push_back(make(base_offset));
  context_.trace.emit(trace_log_rolled, {{"log", directory_}, {"base_offset", base_offset}});
}

void LogSegments::begin_at(std::int64_t base_offset) { segments_ = {make(base_offset)}; }

// --- files ---

Result<> LogSegments::write(Segment& segment, std::span<const Slice> batches) {
  if (segment.written_bytes == 0 && !segment.is_open())
    TRY(segment.create(context_.disk, context_.trace, timeout()));
  const std::shared_ptr<File> file = TRY(segment.writable_file(context_.disk, timeout()));
  TRY(file->write_at(segment.written_bytes, batches, timeout().deadline()));
  // With group commit, sync() does this check. Either way it happens before the acknowledgement.
  return config_.group_commit() ? Result<>() : file->check_in_place();
}

std::vector<SegmentPtr> LogSegments::unsynced() const {
  std::vector<SegmentPtr> unsynced;
  for (auto segment = segments_.rbegin(); segment != segments_.rend(); ++segment) {
    if ((*segment)->written_bytes == 0) continue;  // A new segment has no file yet.
    if ((*segment)->synced_bytes == (*segment)->written_bytes) break;
    unsynced.push_back(*segment);
  }
  std::ranges::reverse(unsynced);
  return unsynced;
}

Result<> LogSegments::sync(Segment& segment) {
  const std::uint64_t covered = segment.written_bytes;
  const std::shared_ptr<File> file = TRY(segment.writable_file(context_.disk, timeout()));
  Result<> synced = file->sync(timeout().deadline());
  // Known bug: the result of a second sync is trusted, although the disk does not retry the pages
  // that failed.
  if (bug(bugs::fsync_trap) && !synced) synced = file->sync(timeout().deadline());
  TRY(synced);

  if (covered > segment.synced_bytes) TRY(file->check_in_place());
  if (!segment.name_durable) {
    TRY(context_.disk.sync_dir(directory_, timeout().deadline()));
    segment.name_durable = true;
  }
  segment.synced_bytes = covered;
  if (&segment != segments_.back().get() && covered == segment.assigned_bytes) segment.seal();
  return {};
}

// The older segments must be synced together with the active segment. unsynced() searches backwards
// and stops at the first synced segment, so it would miss them afterwards.
Result<> LogSegments::sync_all() {
  // The list is copied, because retention may remove segments while this fiber waits.
  const std::vector<SegmentPtr> segments = segments_;
  for (const SegmentPtr& segment : segments) {
    const bool last = segment == segments.back();
    if (last ? segment->has_file() : segment->synced_bytes != segment->written_bytes)
      TRY(sync(*segment));
  }
  return context_.disk.sync_dir(directory_, timeout().deadline());
}

Result<bool> LogSegments::cut(std::int64_t end, EraseCause cause) {
  const SegmentPtr last = holding(end);
  while (segments_.back() != last) {
    TRY(remove_files_of(*segments_.back(), cause));
    segments_.pop_back();
  }

  if (!last->has_file()) return true;
  if (end < last->next_offset) {
    const Segment::IndexUse use = TRY(last->use_index(context_.disk, timeout()));
    // Known bug: the summary stays, and describes batches that are gone.
    if (!bug(bugs::stale_summary_trusted)) TRY(last->remove_summary(eraser(), end));
    TRY(last->cut(context_.disk, context_.trace, timeout(), end, cause));
  }
  if (last->next_offset < end) return false;
  // Truncate even if every whole batch stays, because a failed write may have left a partial batch.
  const std::shared_ptr<File> file = TRY(last->writable_file(context_.disk, timeout()));
  TRY(eraser().truncate(*file, last->path, last->written_bytes, EraseCause::failed_write));
  return true;
}

Result<> LogSegments::remove_files(EraseCause cause) {
  for (auto segment = segments_.rbegin(); segment != segments_.rend(); ++segment)
    TRY(remove_files_of(**segment, cause));
  return context_.disk.sync_dir(directory_, timeout().deadline());
}

Result<std::uint32_t> LogSegments::remove_below(std::int64_t log_start, DeletedFiles& deleted) {
  std::uint32_t removed = 0;
  while (segments_.size() > 1 && segments_[1]->base_offset <= log_start) {
    const SegmentPtr segment = segments_.front();
    TRY(segment->remove_summary(eraser()));
    const std::string renamed_path = segment->path + std::string(deleted_suffix);
    const Result<> renamed =
        eraser().mark_for_removal(segment->path, renamed_path, EraseCause::log_start);
    // not_found means that an earlier attempt renamed the file but still reported a failure.
    if (!renamed && !(renamed.error() == Errc::not_found)) return renamed.error();
    segments_.erase(segments_.begin());
    deleted.add(renamed_path);
    ++removed;
  }
  deleted.start_removing();
  return removed;
}

void LogSegments::close_file(const SegmentPtr& segment) {
  const bool may_change =
      segment == segments_.back() || segment->synced_bytes != segment->assigned_bytes;
  if (!may_change) segment->seal();
}

// --- damage ---

std::optional<LogDamage> LogSegments::take_damage(std::int64_t log_start) {
  for (const SegmentPtr& segment : segments_) {
    std::set<std::int64_t>& suspects = segment->suspects;
    while (!suspects.empty()) {
      const std::int64_t offset = *suspects.begin();
      // The offset is the start of the next segment, or has been truncated away.
      if (offset >= segment->next_offset) {
        suspects.clear();
        break;
      }

      if (offset < log_start) segment->demand_walk();
      const Segment::Run run = segment->run_of(offset);
      suspects.erase(suspects.begin(), suspects.lower_bound(run.next_offset));
      if (run.next_offset <= log_start) continue;
      return LogDamage{.begin = std::max(run.base_offset, log_start),
                       .met_at = std::max(offset, log_start),
                       .end = run.next_offset,
                       .bytes = static_cast<std::size_t>(run.bytes),
                       .unreadable = !segment->has_whole_index()};
    }

    const std::optional<std::int64_t> failed = std::exchange(segment->read_failed_at, std::nullopt);
    const std::int64_t begin = std::max(failed.value_or(segment->next_offset), log_start);
    if (begin < segment->next_offset)
      return LogDamage{
          .begin = begin, .met_at = begin, .end = segment->next_offset, .unreadable = true};
  }
  return std::nullopt;
}

bool LogSegments::has_damage() const {
  return std::ranges::any_of(segments_, [](const SegmentPtr& segment) {
    return !segment->suspects.empty() || segment->read_failed_at;
  });
}

std::optional<std::string> LogSegments::check_invariants(std::int64_t log_start,
                                                         std::int64_t durable_end,
                                                         std::int64_t written_end) const {
  std::int64_t written = std::max(segments_.front()->base_offset, log_start);
  for (std::size_t i = 0; i < segments_.size(); ++i) {
    const Segment& segment = *segments_[i];
    if (segment.synced_bytes > segment.written_bytes ||
        segment.written_bytes > segment.assigned_bytes) {
      return fmt::format("{}: {} bytes synced, {} written, {} assigned", segment.path,
                         segment.synced_bytes, segment.written_bytes, segment.assigned_bytes);
    }
    if (!segment.knows_its_bytes())
      return segment.path + ": batches are looked up past its end, or out of order";

    const bool whole = segment.written_bytes == segment.assigned_bytes;
    if (i + 1 < segments_.size() && whole && segment.next_offset != segments_[i + 1]->base_offset) {
      return fmt::format("{} ends at {}, the next begins at {}", segment.path, segment.next_offset,
                         segments_[i + 1]->base_offset);
    }

    if (segment.written_bytes == 0) continue;
    written = segment.next_offset;
    const bool synced = segment.synced_bytes == segment.written_bytes && segment.name_durable;
    if (segment.next_offset <= durable_end && !synced) {
      return fmt::format("{} counts as durable to its end {}, and was never synced", segment.path,
                         segment.next_offset);
    }
  }

  if (written != written_end)
    return fmt::format("the segments end at {}, the log says {}", written, written_end);
  return std::nullopt;
}

}  // namespace faultline
