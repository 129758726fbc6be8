// The node shrinks the reserve file itself, whereas an operator has to remove the ballast file of
// CockroachDB. An operation gets little more than it needs, because a program that is still writing
// would take the rest.
#include "reserve/disk_reserve.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "runtime/erase.h"
#include "runtime/stray.h"

namespace faultline {
namespace {

constexpr TracePoint disk_exhausted{"disk.exhausted", TraceLevel::error};
constexpr TracePoint disk_wait_over{"disk.wait_over", TraceLevel::warning};

constexpr std::string_view reserve_file = "reserve";

constexpr Duration measure_pause = 1s;
constexpr Duration full_disk_pause = 100ms;
// This delay lets an operation use the released space before the reserve takes the space back.
constexpr Duration refill_delay = 1s;
// This time is longer than the clients' retry interval, so that a disk counts as out of space for
// as long as their writes fail.
constexpr Duration out_of_space_time = 5s;

// A write needs whole blocks, and the file system needs some for itself.
constexpr std::int64_t few_blocks_bytes = 16 << 10;

/// Caps a byte count, so that a sum of a few counts cannot overflow.
std::int64_t countable(std::uint64_t bytes) {
  return static_cast<std::int64_t>(std::min(bytes, std::uint64_t{1} << 60));
}

/// Ignores every error except `cancelled`. This suits steps whose failure only leaves the reserve
/// smaller until the next measurement.
Result<> unless_cancelled(const Result<>& done) {
  return !done && done.error() == Errc::cancelled ? done : Result<>();
}

}  // namespace

DiskBudget plan_disk_budget(std::uint64_t total_bytes, std::int64_t setting) {
  constexpr std::int64_t headroom_min = 4 << 20;  // This is enough to create both internal topics.
  // This is enough to compact a segment of the default size.
  constexpr std::int64_t headroom_max = 1 << 30;
  constexpr std::int64_t reserve_max = 16 << 20;
  const std::int64_t total = countable(total_bytes);
  const std::int64_t headroom =
      setting >= 0 ? setting
                   : std::min(total / 10, std::clamp(total / 100, headroom_min, headroom_max));
  return {.spare_bytes = 0,
          .reserve_bytes = std::min(headroom, reserve_max),
          .headroom_bytes = headroom,
          .segment_bytes_max = std::max(headroom, total / 100) / 2};
}

Result<> DiskReserve::open(DiskBudget& budget, const Event& stop) {
  budget_ = &budget;
  stop_ = &stop;

  const Result<DiskSpace> space = env_.disk.space(deadline());
  if (!space) return unless_cancelled(space.error());
  // Some file systems report a size of 0 because they do not know their size.
  if (space->total_bytes == 0 || space->total_bytes == UINT64_MAX) return {};
  // Without a reserve the node still works, so a file that cannot be examined is left alone.
  if (const Result<> examined = set_foreign_file_aside(); !examined)
    return unless_cancelled(examined);
  if (setting_ == 0) {
    const Result<> removed =
        Eraser{env_.disk, env_.trace, deadline()}.remove(reserve_file, EraseCause::own_file);
    return unless_cancelled(removed ? env_.disk.sync_dir("", deadline()) : removed);
  }

  kept_ = true;
  budget = plan_disk_budget(space->total_bytes, setting_);
  base_bytes_ = budget.reserve_bytes;
  if (Result<std::unique_ptr<File>> file =
          env_.disk.open(reserve_file, OpenMode::write, deadline())) {
    file_ = std::move(*file);
    if (const Result<std::uint64_t> size = file_->size()) held_bytes_ = countable(*size);
    // In a copy of a data directory, the file may be sparse.
    TRY(unless_cancelled(file_->allocate(static_cast<std::uint64_t>(held_bytes_), deadline())));
  }

  set_free(countable(space->free_bytes));
  return measure();
}

// The reserve is a plain file of zeros. A few flipped bits do not make it another file.
Result<> DiskReserve::set_foreign_file_aside() {
  constexpr std::size_t sample_bytes = 64 << 10;
  constexpr std::ptrdiff_t bytes_per_flaw = 1024;
  const std::vector<DirectoryEntry> entries = TRY(env_.disk.list("", deadline()));
  const auto entry = std::ranges::find(entries, reserve_file, &DirectoryEntry::name);
  if (entry == entries.end()) return {};

  bool is_foreign = entry->is_directory || entry->is_link;
  if (!is_foreign) {
    const std::unique_ptr<File> file =
        TRY(env_.disk.open(reserve_file, OpenMode::read, deadline()));
    const Result<Slice> sample = file->read_at(0, sample_bytes, deadline());
    if (!sample) return unless_cancelled(sample.error());
    const Bytes bytes = sample->bytes();
    is_foreign =
        (std::ssize(bytes) - std::ranges::count(bytes, 0)) * bytes_per_flaw > std::ssize(bytes);
  }
  if (is_foreign)
    TRY(set_aside(env_.disk, env_.trace, reserve_file,
                  "it has the name of the server's disk reserve, but is not a file of zeros",
                  deadline()));
  return {};
}

Result<> DiskReserve::cut_file(std::int64_t bytes) {
  return Eraser{env_.disk, env_.trace, deadline()}.truncate(
      *file_, reserve_file, static_cast<std::uint64_t>(bytes), EraseCause::own_file);
}

Result<> DiskReserve::run() {
  for (;;) {
    TRY(unless_cancelled(measure_now_.wait(
        after(env_.clock.now(), budget_->full ? full_disk_pause : measure_pause))));
    measure_now_.reset();
    TRY(measure());
  }
}

Result<> DiskReserve::wait_until_full(Time deadline) {
  return unless_cancelled(full_.wait(deadline));
}

// --- measuring ---

void DiskReserve::set_free(std::int64_t bytes) {
  free_bytes_ = std::max<std::int64_t>(bytes, 0);
  budget_->spare_bytes = free_bytes_ + held_bytes_;
}

void DiskReserve::note_written(std::uint64_t bytes) {
  if (!kept_) return;
  set_free(free_bytes_ - countable(bytes));
  measure_after_bytes_ -= countable(bytes);
  if (measure_after_bytes_ < 0) measure_now_.set();
}

void DiskReserve::note_no_space() {
  if (budget_ != nullptr && !budget_->full)
    budget_->out_of_space_until = after(env_.clock.now(), out_of_space_time);
  if (!kept_) return;
  set_free(0);
  measure_now_.set();
}

void DiskReserve::note_quorum_file(std::uint64_t bytes) {
  if (!kept_) return;
  // The reserve grows in steps, because each growth of the file needs a sync. A quarter of the
  // reserve is always kept for small files.
  const std::int64_t step = std::max<std::int64_t>(base_bytes_ / 8, 1);
  budget_->reserve_bytes =
      std::max(budget_->reserve_bytes, base_bytes_ + countable(bytes) / step * step);
}

Result<> DiskReserve::measure() {
  const Result<DiskSpace> space = env_.disk.space(deadline());
  if (!space) return unless_cancelled(space.error());
  set_free(countable(space->free_bytes));

  // The space needed for the quorum's files is unknown until the node has started.
  const bool too_large = stop_ == nullptr && held_bytes_ > budget_->reserve_bytes;
  TRY(unless_cancelled(too_large ? drop_surplus() : refill()));

  // The node's own log file may be on this disk, and needs space for the line that reports the full
  // disk.
  if (!budget_->full && free_bytes_ == 0) {
    Need line{.claim = DiskClaim::notes, .bytes = 0, .releases_before = releases_};
    TRY(release(line));
  }

  check();
  // Other nodes may write to the same volume. With this interval, even eight nodes together cannot
  // exceed the remaining space.
  measure_after_bytes_ =
      std::max((budget_->spare_bytes - budget_->full_below()) / 8, budget_->headroom_bytes / 16);
  return {};
}

/// Updates the `full` flag and logs any change. Clearing the flag needs a quarter of the headroom
/// as extra space, so that the flag does not flap.
void DiskReserve::check() {
  const std::int64_t resumes_at = budget_->full_below() + budget_->headroom_bytes / 4;
  const bool full = budget_->spare_bytes < (budget_->full ? resumes_at : budget_->full_below());
  if (std::exchange(budget_->full, full) == full) return;
  if (!full) {
    full_.reset();
    env_.trace.emit(trace_disk_has_space, {{"free_bytes", free_bytes_},
                                           {"effect", "writes of clients are accepted again"}});
    return;
  }

  full_.set();
  // From now on, the measured space explains the failed writes, and will show when writes can
  // succeed again.
  budget_->out_of_space_until = {};
  env_.trace.emit(trace_disk_full,
                  {{"free_bytes", free_bytes_},
                   {"missing_bytes", resumes_at - budget_->spare_bytes},
                   {"effect",
                    "writes of clients are refused, because the space that is left is kept by "
                    "disk.reserve.bytes"},
                   {"fix", "delete data or other files; writes resume by themselves"}});
}

// --- the file ---

// Grows the reserve file towards its target size. Leaves some space free, because another node on
// this volume may have just released that space for its own use.
Result<> DiskReserve::refill() {
  const std::int64_t more =
      std::min(budget_->reserve_bytes - held_bytes_, free_bytes_ - base_bytes_ / 8);
  if (more <= 0 || env_.clock.now() < refill_from_) return {};
  Result<> extended = extend(more);
  // A quota, or a lack of inodes, does not show in the measurement.
  if (!extended && extended.error() == Errc::no_space) set_free(0);
  TRY(extended);
  TRY(file_->sync(deadline()));
  return env_.disk.sync_dir("", deadline());
}

Result<> DiskReserve::extend(std::int64_t bytes) {
  const Mutex::Guard guard = TRY(resizing_.lock());
  if (file_ == nullptr) file_ = TRY(env_.disk.open(reserve_file, OpenMode::create, deadline()));
  Result<> allocated = file_->allocate(static_cast<std::uint64_t>(held_bytes_ + bytes), deadline());
  if (!allocated) {
    // The failed call may have allocated part of the space, including the last free block.
    TRY(cut_file(held_bytes_));
    return allocated;
  }
  held_bytes_ += bytes;
  set_free(free_bytes_ - bytes);
  return {};
}

// Shrinks the reserve after the setting was lowered or the quorum's files have become smaller.
Result<> DiskReserve::drop_surplus() {
  const Mutex::Guard guard = TRY(resizing_.lock());
  return shorten(std::max<std::int64_t>(held_bytes_ - budget_->reserve_bytes, 0));
}

// Requires: resizing_ is held.
Result<> DiskReserve::shorten(std::int64_t bytes) {
  TRY(cut_file(held_bytes_ - bytes));
  held_bytes_ -= bytes;
  set_free(free_bytes_ + bytes);
  return {};
}

/// Shrinks the reserve file to make room for `need`, unless another operation has released space
/// since the last attempt. Returns whether a retry may succeed.
Result<bool> DiskReserve::release(Need& need) {
  const Mutex::Guard guard = TRY(resizing_.lock());
  if (releases_ != need.releases_before) return true;

  std::int64_t available = held_bytes_;
  if (need.claim == DiskClaim::records) {
    // Transaction markers, group offset commits and compaction writes are small. A large batch gets
    // no space, and the log rolls it back.
    available -= budget_->reserve_bytes - base_bytes_ + base_bytes_ / 4;
    if (need.bytes > std::min(available, std::max(base_bytes_ / 32, few_blocks_bytes)))
      return false;
  }
  if (available <= 0) return false;

  // Release little at first, since the program that has filled the disk may take what is left over.
  need.extra_bytes = std::min(
      std::max(2 * need.extra_bytes, std::min(few_blocks_bytes, base_bytes_ / 16 + 1)), available);
  if (const Result<> cut = shorten(std::min(need.bytes + need.extra_bytes, available)); !cut) {
    TRY(unless_cancelled(cut));
    return false;
  }

  ++releases_;
  refill_from_ = after(env_.clock.now(), refill_delay);
  return true;
}

// --- operations that find no space ---

/// Handles a no_space error by releasing reserved space, or else by waiting if the operation may
/// wait. Returns whether the caller should retry.
Result<bool> DiskReserve::release_space(Need& need) {
  if (budget_ == nullptr) return false;
  note_no_space();
  if (TRY(release(need))) return true;

  const bool waits = stop_ == nullptr ? need.claim == DiskClaim::quorum : !stop_->is_set();
  if (!waits) return false;
  if (!std::exchange(need.has_waited, true)) {
    env_.trace.emit(
        disk_exhausted,
        {{"effect", "the disk is full and no reserve is left: the node waits for space"},
         {"fix", "remove other files from the disk, or make it larger"}});
  }
  TRY(sleep_until(after(env_.clock.now(), full_disk_pause)));
  deadline_after_wait_ = deadline();
  return true;
}

void DiskReserve::note_wait_over() { env_.trace.emit(disk_wait_over); }

}  // namespace faultline
