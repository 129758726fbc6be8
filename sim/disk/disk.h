// SimDisk simulates a node's disk. Operations take time, and can fail, stall, falsely report
// success, or outlive their callers.
//
// An operation takes effect when it completes, not when it is submitted. So it may still take
// effect after its caller has timed out, been cancelled or been killed. See page_cache.h for file
// contents and names.h for the directory tree.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/disk.h"
#include "runtime/disk_cache.h"
#include "runtime/fiber.h"
#include "sim/disk/disk_image.h"
#include "sim/disk/erasure.h"
#include "sim/disk/file_state.h"
#include "sim/disk/names.h"
#include "sim/kernel.h"

namespace faultline::sim {

struct Host;

/// The disk calls this filter before it silently destroys data. If it returns false, the data stays
/// intact.
using DamageFilter = std::function<bool(NodeId node, std::string_view path, FaultKind kind)>;

class SimDisk final : public Disk, public DiskCache {
 public:
  SimDisk(Kernel& kernel, const Host& host, const DiskOptions& options,
          const DamageFilter& may_damage);

  // --- for the node ---
  Result<std::unique_ptr<File>> open(std::string_view path, OpenMode mode, Time deadline) override;
  Result<> rename(std::string_view from, std::string_view to, Time deadline) override;
  Result<> link(std::string_view from, std::string_view to, Time deadline) override;
  Result<> remove(std::string_view path, Time deadline) override;
  Result<> create_directory(std::string_view path, Time deadline) override;
  Result<> remove_directory(std::string_view path, Time deadline) override;
  Result<std::vector<DirectoryEntry>> list(std::string_view path, Time deadline) override;
  Result<> sync_dir(std::string_view path, Time deadline) override;
  Result<DiskSpace> space(Time deadline) override;
  Result<std::unique_ptr<DirectoryLock>> lock() override;

  // --- for the supervisor: cached_file.cc ---
  std::unique_ptr<CachedFile> find_cached(std::string_view path) override;
  std::unique_ptr<CachedFile> make_unnamed() override;
  std::unique_ptr<CachedFile> make_outside() override;
  std::vector<FlippedBit> take_flipped_bits() override;
  bool take_fault_of_names() override;

  // --- for the world ---
  DiskOptions& options() { return options_; }
  void set_slowness(std::uint32_t factor) { slowness_ = factor; }
  /// Returns when an operation last began, or was due to complete.
  Time last_operation() const { return last_operation_; }
  /// No operation completes before `until`.
  void stall_until(Time until) {
    catch_up_all();
    stalled_until_ = until;
  }
  /// Lets the operations go on that a stall holds back.
  void end_stall();
  /// The next sync of a file whose path contains `path` fails.
  void fail_next_sync(std::string path) { failing_sync_ = std::move(path); }
  /// The next sync of the directory `path` ("" is the root) fails, and the disk is read-only from
  /// then on.
  void fail_next_sync_dir(std::string path) { failing_sync_dir_ = std::move(path); }
  /// When the disk becomes writable again, its journal also recovers, so name changes can become
  /// durable again.
  void set_read_only(bool read_only) {
    catch_up_all();
    read_only_ = read_only;
    if (!read_only) names_stuck_ = false;
  }
  /// The next write to a file whose path contains `path` fails after writing an arbitrary part of
  /// its bytes.
  void fail_next_write(std::string path) { failing_write_ = std::move(path); }
  /// Flips a random bit of a random page at rest, in a file whose path contains `path`. Returns:
  /// whether there was such a page.
  bool rot(std::string_view path);
  void process_ended();
  void power_lost();
  /// Simulates a power loss in which `choices` decides what survives. Tests use this to enumerate
  /// every outcome.
  void power_lost(Choices& choices);
  /// Call this when a new process starts. The page cache may have been evicted since the previous
  /// process ended.
  void process_starts();
  /// Erases the whole disk.
  void wipe();
  DiskImage image() const;
  /// Replaces all files by those of `image`, durably.
  void restore(const DiskImage& image);
  std::optional<Slice> peek(std::string_view path, std::uint64_t from = 0) const;
  std::optional<Slice> peek_durable(std::string_view path) const;
  std::optional<FileState> file_state(std::string_view path) const;
  std::vector<std::string> unsynced_removals(std::string_view path) const;
  void on_step(DiskStepListener listener) { step_listener_ = std::move(listener); }
  std::vector<DirectoryEntry> peek_directory(std::string_view path) const;
  void on_erasure(ErasureListener listener) { erasure_listener_ = std::move(listener); }
  std::uint64_t used_bytes() const { return *used_; }
  void on_done(std::uint32_t slot);

 private:
  friend class SimCachedFile;
  friend class SimFile;
  friend class SimLock;

  enum class Kind : std::uint8_t {
    open,
    read,
    write,
    sync,
    truncate,
    rename,
    remove,
    create_directory,
    remove_directory,
    list,
    sync_dir,
    link
  };

  struct Operation {
    Kind kind = Kind::read;
    bool in_use = false;
    bool done = false;
    bool dead = false;  // A dead operation has no effect, for example after a power loss.
    Fiber* waiter = nullptr;
    bool waited_for = false;
    Time due{};            // An earlier event of this slot is void.
    Time stalled_until{};  // The end of the stall that `due` includes.
    std::shared_ptr<Inode> inode{};
    OpenMode mode = OpenMode::read;
    std::string path{};
    std::string other_path{};
    std::vector<Slice> pieces{};
    std::uint64_t offset = 0;
    std::uint64_t count = 0;
    std::uint64_t end = UINT64_MAX;  // A sync covers the pages from `offset` up to here.
    std::uint64_t version = 0;       // The newest version that a sync covers.
    Error error{};
    Slice data{};
    std::vector<DirectoryEntry> entries{};
  };

  struct Flip {
    std::weak_ptr<Inode> file;
    std::uint64_t offset = 0;
    std::uint8_t mask = 0;
  };

  struct Random {
    explicit Random(const RandomSource& source);
    RandomStream time, stall, read_error, write_error, sync_error, sync_dir_error, metadata_error,
        lying_sync, lost_write, misdirected_write, latent_error, no_space, kill, eviction,
        power_loss, rot, outside_loss;
  };

  bool refused() const;
  void complete_at(std::uint32_t slot, Time due, Time stalled_until);
  void announce(const Erasure& erasure) const;
  std::uint32_t submit(Operation&& operation, const Delay& time, std::uint64_t bytes);
  /// Waits for an operation and returns its error. The slot belongs to the caller until release().
  Result<> await(std::uint32_t slot, Time deadline);
  Result<> run(Operation&& operation, const Delay& time, Time deadline);
  void release(std::uint32_t slot);
  void perform(Operation& operation);
  void perform_open(Operation& operation);
  void perform_read(Operation& operation);
  void perform_write(Operation& operation);
  void perform_truncate(Operation& operation);
  void perform_sync(Operation& operation);
  void perform_names(Operation& operation);
  Result<> perform_rename(const Operation& operation);
  void perform_sync_dir(Operation& operation);
  void commit_journal();
  void names_fail(Operation& operation, FaultKind kind);
  void write_back(Inode& inode, std::uint64_t version, std::uint64_t begin = 0,
                  std::uint64_t end = UINT64_MAX);
  void power_lost_outside();
  // write_back.cc
  bool is_written_back(Time dirty_since) const;
  void catch_up(Inode& file);
  void catch_up_names();
  void catch_up_all();

  void fail(Operation& operation, Errc code, FaultKind kind, std::string_view detail);
  bool fails(Ratio ratio, RandomStream& random) {
    return ratio.numerator != 0 && random.chance(ratio);
  }
  std::uint64_t free_bytes() const;
  /// Returns whether a fault may hit the file without an error, and if so marks the file.
  bool begin_damage(Inode& inode, FaultKind kind) const;
  void interrupt(Operation& operation);

  // These members never change.
  Kernel& kernel_;
  const Host& host_;
  const DamageFilter& may_damage_;
  const Duration longest_fault_free_;  // The longest time that an operation takes without a fault.
  // These members change, and exist only in memory.
  DiskOptions options_;
  ErasureListener erasure_listener_;
  DiskStepListener step_listener_ = [](const DiskStep&) {};
  Random random_;
  std::unique_ptr<std::uint64_t> used_ = std::make_unique<std::uint64_t>(0);
  std::unique_ptr<Names> names_;
  /// Holds the truncated files with their versions, until the journal commits.
  std::vector<std::pair<std::weak_ptr<Inode>, std::uint64_t>> truncations_;
  std::vector<std::weak_ptr<Inode>> outside_;  // See make_outside().
  std::vector<Flip> flips_;                    // See take_flipped_bits().
  bool has_fault_of_names_ = false;
  std::vector<Operation> operations_;
  std::vector<std::uint32_t> free_slots_;
  Time names_dirty_since_ = no_deadline;
  Time stalled_until_{};
  Time last_operation_ = Time::min();
  /// The time at which the device becomes idle. It is used only if the bandwidth is limited.
  Time free_at_{};
  std::uint32_t slowness_ = 1;
  std::string failing_sync_ = nothing;
  std::string failing_sync_dir_ = nothing;
  std::string failing_write_ = nothing;
  bool read_only_ = false;
  /// Whether a name change has failed. If so, no name change becomes durable until a power cut or
  /// set_read_only(false).
  bool names_stuck_ = false;
  bool locked_ = false;
  std::uint64_t lock_serial_ = 0;

  static constexpr const char* nothing = "\n";  // No path contains this string.
};

}  // namespace faultline::sim
