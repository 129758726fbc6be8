// Reads batches from the tail cache if they are still there. Otherwise reads them from the segment
// and verifies them.
#include <algorithm>
#include <utility>

#include "broker/log/partition_log.h"
#include "broker/log/trace_points.h"

namespace faultline {
namespace {

/// Runs a search in the files and returns its result. A search may fail merely because files are
/// being truncated or removed at the same time. So after a failure, this function waits for that
/// operation to end and searches once more.
template <class Search>
auto search_with_retry(Mutex& cutting, const LogSegments& segments, const Search& search)
    -> decltype(search()) {
  for (bool waited = false;;) {
    const std::uint64_t times_replaced = segments.times_replaced();
    auto found = search();
    if (found || found.error() == Errc::cancelled) return found;
    if (times_replaced != segments.times_replaced()) continue;
    if (std::exchange(waited, true)) return found;
    const Mutex::Guard cut_is_over = TRY(cutting.lock());
  }
}

}  // namespace

Result<ReadResult> PartitionLog::read(std::int64_t offset, const ReadLimits& asked) {
  for (;;) {
    if (offset < log_start_ || offset > log_end_) {
      return Error(Errc::invalid_argument, "offset " + std::to_string(offset) + " is not in [" +
                                               std::to_string(log_start_) + ", " +
                                               std::to_string(log_end_) + "]");
    }

    ReadLimits limits = asked;
    limits.upper_bound = std::min(asked.upper_bound, written_end_);
    if (context_.buggify.fires("log.short_read")) limits.max_bytes = 1;
    if (offset >= limits.upper_bound || (asked.max_bytes == 0 && !asked.min_one_batch))
      return ReadResult{{}, 0, offset};
    const bool from_disk = limits.from_disk || context_.buggify.fires("log.skip_tail");
    if (tail_.holds(offset) && !from_disk) return tail_.read(offset, limits);

    const SegmentPtr segment = segments_.holding(offset);
    const std::uint64_t generation = taken_back_.generation();
    const std::uint64_t cuts = segment->cuts();
    const std::uint64_t times_replaced = segments_.times_replaced();
    Result<ReadResult> result = segment->read(context_.disk, timeout(), offset, limits);

    // During the read, the log may have been truncated and the offsets reused for other batches, or
    // the segment may have been removed.
    if (generation != taken_back_.generation() || offset < log_start_) continue;
    if (times_replaced != segments_.times_replaced() && segments_.holding(offset) != segment)
      continue;

    // The file may also be in the middle of a truncation, after an earlier rollback of appends. The
    // file is then shorter than the segment's recorded size.
    const bool was_cut = cuts != segment->cuts() || cuts % 2 != 0;
    if (!result && result.error() == Errc::corrupt && was_cut) {
      const Mutex::Guard cut_is_over = TRY(write_lock_.lock());
      continue;
    }

    if (!result && result.error() == Errc::corrupt) segment->suspects.insert(offset);
    if (!result && (result.error() == Errc::io_error || result.error() == Errc::not_found))
      segment->read_failed_at = offset;
    if (result.has_value()) {
      if (const Result<> sound = check_epochs(*segment, *result); !sound) result = sound.error();
    }
    if (!result && result.error() == Errc::corrupt) {
      context_.trace.emit(
          trace_log_corrupt_read,
          {{"log", directory_}, {"offset", offset}, {"detail", result.error().detail}});
    }
    return result;
  }
}

// Some clients mishandle empty batches. kafka-go 0.4 panics on two empty batches in a row. If a
// response has only empty batches, kafka-python 2.0 fails, kafka-go goes back to offset 1, and
// kafkajs 2.2 skips all records up to the high watermark.
Result<ReadResult> PartitionLog::read_records(std::int64_t offset, const ReadLimits& limits) {
  const auto is_empty = [](const Slice& batch) { return batch.size() == batch_header_bytes; };
  const ReadLimits ahead{
      .upper_bound = limits.upper_bound, .max_bytes = 64 << 10, .min_one_batch = true};
  ReadResult found = TRY(read(offset, limits));

  while (!found.batches.empty() && std::ranges::all_of(found.batches, is_empty)) {
    maybe_yield();
    ReadResult next = TRY(read(found.next_offset, ahead));
    if (next.batches.empty())
      return ReadResult{{found.batches.back()}, batch_header_bytes, found.next_offset};
    if (const auto first = std::ranges::find_if_not(next.batches, is_empty);
        first != next.batches.end()) {
      const BatchHeader header = TRY(read_batch_header(*first));
      next = TRY(read(header.base_offset, limits));
    }
    found = std::move(next);
  }
  found.bytes -= batch_header_bytes * std::erase_if(found.batches, is_empty);
  return found;
}

// The checksum of a batch does not cover its leader epoch, so only this check detects a damaged
// epoch.
Result<> PartitionLog::check_epochs(Segment& segment, const ReadResult& result) const {
  for (const Slice& batch : result.batches) {
    const BatchHeader header = TRY(read_batch_header(batch));
    const std::optional<std::int32_t> expected = epochs_.epoch_at(header.last_offset());
    if (expected.has_value() && *expected != header.leader_epoch) {
      segment.suspects.insert(header.base_offset);
      return Error(Errc::corrupt, directory_ + ": leader epoch " +
                                      std::to_string(header.leader_epoch) + " at offset " +
                                      std::to_string(header.base_offset) + ", where it was " +
                                      std::to_string(*expected));
    }
  }
  return {};
}

std::uint64_t PartitionLog::bytes_between(std::int64_t offset, std::int64_t end) const {
  if (offset >= end) return 0;
  if (tail_.holds(offset)) return tail_.bytes_between(offset, end);
  return segments_.bytes_between(offset, end);
}

Result<std::optional<TimestampPosition>> PartitionLog::batch_below(std::int64_t batch_offset,
                                                                   std::int64_t upper_bound) {
  ReadResult found = TRY(read(std::max(batch_offset, log_start_),
                              {upper_bound, /*max_bytes=*/1, /*min_one_batch=*/true}));
  if (found.batches.empty()) return std::optional<TimestampPosition>();
  return std::optional<TimestampPosition>(
      TimestampPosition{batch_offset, std::move(found.batches.front())});
}

Result<std::optional<TimestampPosition>> PartitionLog::find_timestamp(std::int64_t timestamp,
                                                                      std::int64_t upper_bound,
                                                                      std::int64_t from) {
  const auto search = [&]() -> Result<std::int64_t> {
    // Copy the list, because it may change while the search is suspended.
    const std::vector<SegmentPtr> segments = segments_.all();
    for (const SegmentPtr& segment : segments) {
      const std::int64_t begin = std::max(from, log_start_);
      if (segment->next_offset <= begin || segment->index.max_timestamp() < timestamp) continue;
      if (segment->base_offset >= upper_bound) break;
      const std::int64_t offset =
          TRY(segment->batch_at_timestamp(context_.disk, timeout(), timestamp, begin));
      if (offset < segment->next_offset) return offset;
    }
    return upper_bound;
  };

  const std::int64_t offset = TRY(search_with_retry(write_lock_, segments_, search));
  return offset < upper_bound ? batch_below(offset, upper_bound)
                              : std::optional<TimestampPosition>();
}

Result<std::optional<TimestampPosition>> PartitionLog::find_max_timestamp(std::int64_t upper_bound,
                                                                          std::int64_t from) {
  const auto search = [&]() -> Result<Segment::Newest> {
    const std::vector<SegmentPtr> segments = segments_.all();
    Segment::Newest newest;
    for (const SegmentPtr& segment : segments) {
      const std::int64_t begin = std::max(from, log_start_);
      if (segment->next_offset <= begin || segment->index.max_timestamp() <= newest.timestamp)
        continue;
      if (segment->base_offset >= upper_bound) break;
      const Segment::Newest here =
          TRY(segment->newest_batch(context_.disk, timeout(), begin, upper_bound));
      if (here.timestamp > newest.timestamp) newest = here;
    }
    return newest;
  };

  const Segment::Newest newest = TRY(search_with_retry(write_lock_, segments_, search));
  if (newest.timestamp == SparseIndex::no_timestamp) return std::optional<TimestampPosition>();
  return batch_below(newest.batch_offset, upper_bound);
}

}  // namespace faultline
