#include "broker/replica/repair/durable_extents.h"

#include <algorithm>
#include <utility>

#include "base/crc32c.h"
#include "base/endian.h"
#include "runtime/erase.h"
#include "runtime/small_files.h"

namespace faultline {
namespace {

constexpr TracePoint extents_unreadable{"replicas.extents_unreadable", TraceLevel::warning};

// The interval between writes, unless a log is waiting for a write.
constexpr Duration extents_write_interval = 1ms;
constexpr Duration extents_sync_interval = 1s;

// A slot never spans two sectors, so a power loss leaves either its old or its new content.
constexpr std::size_t slot_bytes = 64;
constexpr std::size_t slots_per_page = 4096 / slot_bytes;
constexpr std::size_t extents_bytes_max = 64 << 20;

// The positions of the fields that follow the topic id in a slot.
constexpr std::size_t partition_at = 16;
constexpr std::size_t leader_epoch_at = 20;
constexpr std::size_t log_start_at = 24;
constexpr std::size_t end_at = 32;
constexpr std::size_t high_watermark_at = 40;
constexpr std::size_t checksum_at = 48;

}  // namespace

Result<> DurableExtents::load() {
  const Result<Slice> file =
      read_with_retries(env_.disk, env_.clock, extents_file, extents_bytes_max, disk_timeout_);
  is_incomplete_ = !file || file->empty() || file->size() % slot_bytes != 0;
  if (!file && file.error() == Errc::not_found) return {};
  if (!file) {
    if (!content_is_lost(file.error())) return file.error();
    env_.trace.emit(extents_unreadable, {{"error", to_string(file.error())}});
    is_unreadable_ = true;
    return {};
  }

  slots_.resize(file->size() / slot_bytes);
  for (std::size_t slot = 0; slot < slots_.size(); ++slot) {
    const std::uint8_t* at = file->data() + slot * slot_bytes;
    Entry entry;
    std::copy_n(at, entry.log.topic_id.bytes.size(), entry.log.topic_id.bytes.begin());
    entry.log.partition = load_be<std::int32_t>(at + partition_at);
    entry.extent = {.log_start = load_be<std::int64_t>(at + log_start_at),
                    .end = load_be<std::int64_t>(at + end_at),
                    .leader_epoch = load_be<std::int32_t>(at + leader_epoch_at),
                    .high_watermark = load_be<std::int64_t>(at + high_watermark_at)};

    const bool is_sound =
        load_be<std::uint32_t>(at + checksum_at) == crc32c(Bytes(at, checksum_at)) &&
        entry.extent.log_start >= 0 && entry.extent.log_start <= entry.extent.end;
    if (is_sound && slot_of_.try_emplace(entry.log, slot).second) {
      slots_[slot] = entry;
    } else {
      free_slots_.insert(slot);
      is_incomplete_ = is_incomplete_ || std::any_of(at, at + slot_bytes,
                                                     [](std::uint8_t byte) { return byte != 0; });
    }
    // The page cache may hold data that a failed sync has not written, so the first write covers
    // all slots.
    changed_slots_.insert(slot);
  }
  return {};
}

Result<> DurableExtents::remove_if_unreadable() {
  if (!std::exchange(is_unreadable_, false)) return {};
  TRY(Eraser{env_.disk, env_.trace, deadline()}.remove(extents_file, EraseCause::own_file));
  return env_.disk.sync_dir("", deadline());
}

std::optional<DurableExtent> DurableExtents::of(const TopicIdPartition& log) const {
  const auto found = slot_of_.find(log);
  if (found == slot_of_.end() || !slots_[found->second]) return std::nullopt;
  return slots_[found->second]->extent;
}

std::vector<TopicIdPartition> DurableExtents::logs() const {
  std::vector<TopicIdPartition> logs;
  for (const std::optional<Entry>& entry : slots_) {
    if (entry) logs.push_back(entry->log);
  }
  return logs;
}

void DurableExtents::note(const TopicIdPartition& log, const DurableExtent& extent) {
  const auto [found, is_new] =
      slot_of_.try_emplace(log, free_slots_.empty() ? slots_.size() : *free_slots_.begin());
  const std::size_t slot = found->second;
  if (is_new && free_slots_.erase(slot) == 0) slots_.emplace_back();
  if (slots_[slot] && slots_[slot]->extent == extent) return;

  // If the log's checkpoint is lost, only this entry keeps deleted records from coming back.
  if (slots_[slot] && slots_[slot]->extent.log_start != extent.log_start) sync_urgent_.set();
  slots_[slot] = Entry{log, extent};
  changed_slots_.insert(slot);
  wake_writer();
}

void DurableExtents::note_loss_reported() {
  if (!std::exchange(is_incomplete_, false)) return;
  if (slots_.empty()) {  // An empty file would look damaged.
    slots_.emplace_back();
    free_slots_.insert(0);
    changed_slots_.insert(0);
  }
  sync_urgent_.set();
  wake_writer();
}

// A damaged file stays unchanged until the controller knows of the damage. Otherwise the broker
// would consider the file complete after a restart.
void DurableExtents::wake_writer() {
  if (is_incomplete_) return;
  ++changes_noted_;
  changed_.set();
  if (std::exchange(fibers_run_, true)) return;
  tasks_.spawn("replicas.extents", [this] { write_in_background(); });
  tasks_.spawn("replicas.extents_sync", [this] { sync_in_background(); });
}

Result<> DurableExtents::wait_written() {
  const std::uint64_t wanted = changes_noted_;
  if (changes_written_ < wanted) write_awaited_.set();
  return written_.wait_until([&] { return changes_written_ >= wanted; }, deadline());
}

void DurableExtents::sync_soon() { sync_urgent_.set(); }

Result<> DurableExtents::sync() {
  if (is_incomplete_ || slots_.empty()) return {};
  const Mutex::Guard syncing = TRY(syncing_.lock());
  Result<> synced = write_changed();
  if (synced) synced = file_->sync(deadline());
  if (!synced) rewrite_all();
  return synced;
}

Result<> DurableExtents::withdraw(const TopicIdPartition& log) { return lower(log, std::nullopt); }

Result<> DurableExtents::give_up(const TopicIdPartition& log) { return lower(log, Entry{log, {}}); }

// Durably replaces the log's entry with `entry`, or removes it if `entry` is empty. The slot is
// freed only after the removal is durable.
Result<> DurableExtents::lower(const TopicIdPartition& log, const std::optional<Entry>& entry) {
  if (!slot_of_.contains(log)) return {};
  const Mutex::Guard syncing = TRY(syncing_.lock());
  std::optional<Mutex::Guard> writing = TRY(writing_.lock());
  const auto found = slot_of_.find(log);
  if (found == slot_of_.end()) return {};

  const std::size_t slot = found->second;
  slots_[slot] = entry;
  if (file_ == nullptr) {
    Result<std::unique_ptr<File>> opened =
        env_.disk.open(extents_file, OpenMode::write, deadline());
    if (opened || opened.error() != Errc::not_found) file_ = TRY(std::move(opened));
  }

  // Do not extend the file here, because the disk may be full.
  if (file_ != nullptr && (slot + 1) * slot_bytes <= TRY(file_->size())) {
    TRY(write_slots(slot, slot + 1));
    writing.reset();  // The acknowledgements of other logs must not wait for this sync.
    TRY(file_->sync(deadline()));
  }

  if (slots_[slot]) return {};
  slot_of_.erase(log);
  free_slots_.insert(slot);
  return {};
}

void DurableExtents::write_in_background() {
  while (changed_.wait()) {
    changed_.reset();
    write_awaited_.reset();
    const std::uint64_t changes = changes_noted_;
    const Result<> written = write_changed();
    if (!written && written.error() == Errc::cancelled) return;

    changes_written_ = changes;
    written_.notify_all();
    unsynced_.set();
    if (!written) rewrite_all();

    const Result<> paused = write_awaited_.wait(after(env_.clock.now(), extents_write_interval));
    if (!paused && paused.error() == Errc::cancelled) return;
  }
}

void DurableExtents::sync_in_background() {
  while (unsynced_.wait()) {
    const Result<> urged = sync_urgent_.wait(after(env_.clock.now(), extents_sync_interval));
    if (!urged && urged.error() == Errc::cancelled) return;
    sync_urgent_.reset();

    if (!changed_slots_.empty()) wake_writer();
    if (const Result<> written = wait_written(); !written && written.error() == Errc::cancelled)
      return;

    unsynced_.reset();
    const Result<Mutex::Guard> syncing = syncing_.lock();
    if (!syncing) return;
    if (file_ == nullptr || !file_->sync(deadline())) rewrite_all();
    if (!changed_slots_.empty()) unsynced_.set();
  }
}

// Marks all slots for rewriting after a failed write or sync. They are written before the next
// sync. Until then the file may understate how much is durable, which is safe.
void DurableExtents::rewrite_all() {
  for (std::size_t slot = 0; slot < slots_.size(); ++slot) changed_slots_.insert(slot);
}

/// Issues one write for each page that has changed.
Result<> DurableExtents::write_changed() {
  const Mutex::Guard alone = TRY(writing_.lock());
  if (file_ == nullptr) {
    std::unique_ptr<File> opened = TRY(env_.disk.open(extents_file, OpenMode::create, deadline()));
    TRY(env_.disk.sync_dir("", deadline()));
    file_ = std::move(opened);
  }

  for (std::size_t next = 0; changed_slots_.lower_bound(next) != changed_slots_.end();) {
    const auto first = changed_slots_.lower_bound(next);
    const auto following =
        changed_slots_.lower_bound((*first / slots_per_page + 1) * slots_per_page);
    const std::size_t begin = *first;
    next = *std::prev(following) + 1;
    changed_slots_.erase(first, following);
    TRY(write_slots(begin, next));
  }
  return {};
}

// The write has no deadline, because a write that has timed out could still take effect after a
// later write.
Result<> DurableExtents::write_slots(std::size_t first, std::size_t end) {
  Buffer bytes((end - first) * slot_bytes);
  std::fill_n(bytes.data(), bytes.size(), 0);
  for (std::size_t slot = first; slot < end; ++slot) {
    if (!slots_[slot]) continue;
    const Entry& entry = *slots_[slot];
    std::uint8_t* at = bytes.data() + (slot - first) * slot_bytes;
    std::ranges::copy(entry.log.topic_id.bytes, at);
    store_be<std::int32_t>(at + partition_at, entry.log.partition);
    store_be<std::int32_t>(at + leader_epoch_at, entry.extent.leader_epoch);
    store_be<std::int64_t>(at + log_start_at, entry.extent.log_start);
    store_be<std::int64_t>(at + end_at, entry.extent.end);
    store_be<std::int64_t>(at + high_watermark_at, entry.extent.high_watermark);
    store_be<std::uint32_t>(at + checksum_at, crc32c(Bytes(at, checksum_at)));
  }

  const std::vector<Slice> pieces{std::move(bytes).freeze()};
  return file_->write_at(first * slot_bytes, pieces, no_deadline);
}

}  // namespace faultline
