#include "broker/log/segment/segment.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include "runtime/stray.h"

namespace faultline {

Segment::Segment(std::string_view directory, std::int64_t base, std::uint64_t index_interval_bytes,
                 Time now)
    : base_offset(base),
      path(fmt::format("{}/{}", directory, segment_file_name(base))),
      next_offset(base),
      first_append(now),
      last_append(now),
      index(index_interval_bytes) {}

Segment::~Segment() {
  if (commons_ != nullptr) std::erase(commons_->read_files, this);
}

void Segment::count_in(LogCommons* commons) {
  commons_ = commons;
  counted_ = Counted(commons, &LogCommons::segments, 1);
}

void Segment::add(const BatchHeader& header) {
  ENSURE(header.base_offset == next_offset);
  index.add(header.base_offset, written_bytes, header.newest_record_ms());
  if (written_bytes == 0) first_timestamp_ = header.max_timestamp;
  if (header.has_producer()) producers_end_ = header.next_offset();
  last_ = {written_bytes, header.checksum, header.leader_epoch};
  written_bytes += header.bytes;
  thinned = thinned || header.thinned;
  purged = purged || header.purged;
  largest_batch_bytes = std::max<std::size_t>(largest_batch_bytes, header.bytes);
  next_offset = header.next_offset();
}

Result<> Segment::create(Disk& disk, Trace& trace, DiskTimeout timeout) {
  ENSURE(written_bytes == 0);
  std::shared_ptr<File> made = TRY(disk.open(path, OpenMode::create, timeout.deadline()));
  if (!owns_file_ && TRY(made->size()) != 0) {
    TRY(set_aside(disk, trace, path, "a new segment needs its name", timeout.deadline()));
    made = TRY(disk.open(path, OpenMode::create, timeout.deadline()));
  }
  owns_file_ = true;
  // An earlier attempt may have left bytes behind when the disk was full.
  if (TRY(made->size()) != 0)
    TRY(Eraser{disk, trace, timeout.deadline()}.truncate(*made, path, 0, EraseCause::failed_write));
  file_ = std::move(made);
  writable_ = true;
  return {};
}

void Segment::seal() {
  index.thin(sealed_index_interval_bytes);
  file_.reset();
  writable_ = false;
  closing_ = {};
}

/// Keeps `opened` for later reads. If too many files are open for reading, the oldest is released
/// first, with its index.
void Segment::keep_for_reads(std::shared_ptr<File> opened) {
  if (commons_ != nullptr) {
    std::erase(commons_->read_files, this);
    if (commons_->read_files.size() >= commons_->read_files_max) {
      Segment& oldest = *commons_->read_files.front();
      if (!oldest.writable_) oldest.file_.reset();
      oldest.release_index();
      commons_->read_files.pop_front();
    }
    commons_->read_files.push_back(this);
  }
  file_ = std::move(opened);
}

Result<std::shared_ptr<File>> Segment::file(Disk& disk, DiskTimeout timeout) {
  if (file_ == nullptr) {
    std::shared_ptr<File> opened = TRY(disk.open(path, OpenMode::read, timeout.deadline()));
    // Another fiber may have opened the file in the meantime.
    if (file_ == nullptr) keep_for_reads(std::move(opened));
  }
  return file_;
}

Result<std::shared_ptr<File>> Segment::writable_file(Disk& disk, DiskTimeout timeout) {
  if (!writable_) {
    file_ = TRY(disk.open(path, OpenMode::write, timeout.deadline()));
    writable_ = true;
  }
  return file_;
}

Error Segment::corrupt_at(std::uint64_t position, std::string_view what) const {
  return Error(Errc::corrupt, fmt::format("{} at {}: {}", path, position, what));
}

// Calls visit(position, header) for each written batch until `visit` returns false. The walk begins
// at `position`, where the batch with offset `expected` starts. An invalid or out-of-sequence
// header fails with `corrupt`. Both that batch and the previous batch are then added to `suspects`,
// because either header may be the damaged one.
template <class Visit>
Result<> Segment::walk(Disk& disk, DiskTimeout timeout, std::uint64_t position,
                       std::int64_t expected, Visit&& visit, BatchWalker::Depth depth) {
  const std::shared_ptr<File> opened = TRY(file(disk, timeout));
  BatchWalker walker(*opened, timeout, position, written_bytes);
  for (std::int64_t before = expected;;) {
    const std::uint64_t at = walker.position();
    const Result<std::optional<BatchHeader>> next = walker.next(depth);
    if (!next && !(next.error() == Errc::corrupt)) return next.error();
    if (next.has_value() && !next->has_value()) return {};
    if (!next || (*next)->base_offset != expected) {
      suspects.insert({before, expected});
      return corrupt_at(at, next ? "not the batch that was written here" : next.error().detail);
    }

    const BatchHeader& header = **next;
    if (!visit(at, header)) return {};
    before = expected;
    expected = header.next_offset();
  }
}

Result<> Segment::visit_headers(Disk& disk, DiskTimeout timeout, const VisitHeader& visit) {
  return walk(disk, timeout, 0, base_offset, visit);
}

// Like use_index(), and fails if `offset` has been cut off meanwhile.
Result<Segment::IndexUse> Segment::use_index_at(Disk& disk, DiskTimeout timeout,
                                                std::int64_t offset) {
  ENSURE(offset >= base_offset);
  ENSURE(offset < next_offset);
  Result<IndexUse> use = use_index(disk, timeout);
  if (use && offset >= next_offset) return corrupt_at(written_bytes, "the segment ends too early");
  return use;
}

Result<Segment::Location> Segment::find(Disk& disk, DiskTimeout timeout, std::int64_t offset) {
  const IndexUse use = TRY(use_index_at(disk, timeout, offset));
  const SparseIndex::Entry* entry = index.at_or_before(offset);
  std::optional<Location> location;
  TRY(walk(disk, timeout, entry == nullptr ? 0 : entry->position,
           entry == nullptr ? base_offset : entry->offset,
           [&](std::uint64_t position, const BatchHeader& header) {
             if (offset < header.next_offset()) location = Location{position, header};
             return !location.has_value();
           }));
  if (!location.has_value()) return corrupt_at(written_bytes, "the segment ends too early");
  return *location;
}

Result<> Segment::verify(Disk& disk, DiskTimeout timeout, const Location& location) {
  const auto stop = [](std::uint64_t, const BatchHeader&) { return false; };
  return walk(disk, timeout, location.position, location.header.base_offset, stop,
              BatchWalker::Depth::checksums);
}

Result<ReadResult> Segment::read(Disk& disk, DiskTimeout timeout, std::int64_t offset,
                                 const ReadLimits& limits) {
  // A sequential read needs the index only to report damage.
  const IndexUse use = TRY(use_index_at(disk, timeout, offset));
  const std::uint64_t cuts = cuts_;
  std::uint64_t start = read_on_position_;
  // A sequential read starts at a batch boundary. In other reads, the batch that holds `offset` may
  // begin at a lower offset.
  std::int64_t expected = offset;
  if (offset != read_on_offset_) {
    const Location location = TRY(find(disk, timeout, offset));
    start = location.position;
    expected = location.header.base_offset;
  }
  const std::shared_ptr<File> file = TRY(this->file(disk, timeout));

  const std::uint64_t left = written_bytes - start;
  std::size_t wanted = static_cast<std::size_t>(
      std::min<std::uint64_t>(std::max(limits.max_bytes, batch_header_bytes), left));
  Slice run = TRY(file->read_at(start, wanted, timeout.deadline()));
  // If the first batch is larger than the limit, read it again in full.
  if (limits.min_one_batch && run.size() >= batch_header_bytes) {
    const Result<BatchHeader> first = read_batch_header(run);
    if (first.has_value() && first->bytes > run.size() && first->bytes <= left) {
      wanted = first->bytes;
      run = TRY(file->read_at(start, wanted, timeout.deadline()));
    }
  }
  if (run.size() < wanted)
    return corrupt_at(start + run.size(), "the file is shorter than what was written");

  ReadResult result;
  result.next_offset = offset;
  std::size_t at = 0;
  while (run.size() - at >= batch_header_bytes) {
    const Result<BatchHeader> header = read_batch_header(run.from(at));
    const bool whole = header.has_value() && header->bytes <= run.size() - at;
    // The batch extends past the requested size.
    if (header.has_value() && !whole && header->bytes <= left - at) break;
    const bool in_place = whole && header->base_offset == expected;
    if (!in_place || !batch_checksum_matches(run.part(at, header->bytes))) {
      // The earlier batches are intact. The next read starts here and reports the damage.
      if (!result.batches.empty()) break;
      return corrupt_at(start + at, "not the batch that was written here, or damaged");
    }

    if (header->next_offset() > limits.upper_bound) break;
    if (header->bytes > limits.max_bytes && !(limits.min_one_batch && result.batches.empty()))
      break;
    result.batches.push_back(run.part(at, header->bytes));
    result.bytes += header->bytes;
    result.next_offset = header->next_offset();
    expected = header->next_offset();
    at += header->bytes;
  }

  // A reader is charged only for the batches that it gets, so they must not keep a much larger
  // buffer in memory.
  if (at < run.size() / 2) {
    for (Slice& batch : result.batches) batch = Slice::copy_of(batch.bytes());
  }

  // Remember where a sequential reader will continue. Skip this after a truncation, because these
  // batches may be gone, and after an empty read, because `offset` may not be a batch boundary.
  if (cuts == cuts_ && !result.batches.empty()) {
    read_on_offset_ = result.next_offset;
    read_on_position_ = start + at;
  }
  return result;
}

Result<std::int64_t> Segment::batch_at_timestamp(Disk& disk, DiskTimeout timeout,
                                                 std::int64_t timestamp, std::int64_t from) {
  if (index.max_timestamp() < timestamp || from >= next_offset) return next_offset;

  const IndexUse use = TRY(use_index_at(disk, timeout, std::max(from, base_offset)));
  const SparseIndex::Entry* entry = index.before_timestamp(timestamp);
  std::uint64_t position = entry == nullptr ? 0 : entry->position;
  std::int64_t expected = entry == nullptr ? base_offset : entry->offset;
  // Batches below `from` may be deleted. No replica can repair them, so their checksums must not
  // stop the search.
  if (from > expected) {
    const Location first = TRY(find(disk, timeout, from));
    position = first.position;
    expected = first.header.base_offset;
  }

  std::int64_t found = next_offset;
  // Only the checksum reveals a damaged timestamp. Without checking it, the search would skip the
  // damaged batch.
  TRY(walk(
      disk, timeout, position, expected,
      [&](std::uint64_t, const BatchHeader& header) {
        const bool here = header.newest_record_ms() >= timestamp;
        if (here) found = header.base_offset;
        return !here;
      },
      BatchWalker::Depth::checksums));
  return found;
}

Result<Segment::Newest> Segment::newest_batch(Disk& disk, DiskTimeout timeout, std::int64_t from,
                                              std::int64_t to) {
  // Use the index if the segment's newest batch is known to be in range. The index does not store
  // where that batch ends, so the whole segment must be below `to`.
  if (index.max_timestamp_offset() >= from && next_offset <= to)
    return Newest{index.max_timestamp(), index.max_timestamp_offset()};

  const IndexUse use = TRY(use_index(disk, timeout));
  // No replica can repair the deleted batches below `from`, so few of them may be read.
  const SparseIndex::Entry* entry = index.at_or_before(from);
  const std::uint64_t position = entry == nullptr ? 0 : entry->position;
  const std::int64_t expected = entry == nullptr ? base_offset : entry->offset;
  Newest newest;
  TRY(walk(disk, timeout, position, expected, [&](std::uint64_t, const BatchHeader& header) {
    if (header.next_offset() > to) return false;
    if (header.next_offset() > from && header.newest_record_ms() > newest.timestamp)
      newest = {header.newest_record_ms(), header.base_offset};
    return true;
  }));
  return newest;
}

Result<> Segment::cut(Disk& disk, Trace& trace, DiskTimeout timeout, std::int64_t offset,
                      EraseCause cause) {
  const Location location = TRY(find(disk, timeout, offset));
  const std::shared_ptr<File> opened = TRY(writable_file(disk, timeout));
  ++cuts_;
  const Result<> truncated =
      Eraser{disk, trace, timeout.deadline()}.truncate(*opened, path, location.position, cause);
  ++cuts_;
  TRY(truncated);

  index.clear();
  unloaded_bytes_ = 0;
  doubt_index();
  read_on_offset_ = -1;
  written_bytes = location.position;
  assigned_bytes = location.position;
  next_offset = location.header.base_offset;
  return index_again(disk, timeout);
}

Result<> Segment::index_again(Disk& disk, DiskTimeout timeout) {
  Segment fresh({}, base_offset, 0, {});
  fresh.index = index;
  fresh.index.clear();
  TRY(visit_headers(disk, timeout, [&](std::uint64_t, const BatchHeader& header) {
    fresh.add(header);
    return true;
  }));
  take_contents(fresh.summary());
  index = std::move(fresh.index);
  unloaded_bytes_ = 0;
  in_doubt_ = needs_walk_ = index_has_gap_ = false;
  durable_ = planned_ = {};
  return {};
}

std::uint64_t Segment::position_near(std::int64_t offset, bool rounds_up) const {
  if (offset >= next_offset) return written_bytes;
  if (const SparseIndex::Entry* entry = index.at_or_before(offset)) return entry->position;
  return rounds_up && offset > base_offset ? unloaded_bytes_ : 0;
}

Segment::Run Segment::run_of(std::int64_t offset) const {
  ENSURE(offset >= base_offset);
  ENSURE(offset < next_offset);
  const SparseIndex::Entry* begin = index.at_or_before(offset);
  const SparseIndex::Entry* end = index.first_after(offset);
  const std::uint64_t from = begin == nullptr ? 0 : begin->position;
  const std::uint64_t to = end == nullptr ? written_bytes : end->position;
  return {.base_offset = begin == nullptr ? base_offset : begin->offset,
          .next_offset = end == nullptr ? next_offset : end->offset,
          .position = from,
          .bytes = to - from};
}

}  // namespace faultline
