// DataDirectory stores a supervised program's data directory on the node's simulated disk.
//
// The kernel keeps a copy of the directory in memory, so that opening, listing, locking and mapping
// files need no emulation. A call that changes a file or a name goes to the simulated disk first,
// and fails on a disk error. Reads and syncs go only to the simulated disk. Each time the program
// starts, the copy is rebuilt from the simulated disk. Stores through a mapping go the other way
// (data_directory_mappings.cc).
//
// A sync blocks only its own thread. Any other call holds up the whole program for as long as the
// disk takes.
// docs/guides/testing/servers.md lists what is not modelled.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/disk_cache.h"
#include "runtime/env.h"
#include "runtime/sync.h"
#include "sim/process/files/byte_ranges.h"
#include "sim/process/files/mapped_parts.h"
#include "sim/process/files/met_faults.h"
#include "sim/process/files/outside_files.h"
#include "sim/process/files/paths.h"
#include "sim/process/scheduler.h"

namespace faultline::sim::process {

/// Each function may suspend. On a machine without a data directory, holds() is always false.
class DataDirectory {
 public:
  /// `changed` is notified when a sync has ended.
  DataDirectory(Env& env, Container& container, Scheduler& scheduler, Condition& changed);

  /// Rebuilds the kernel's copy before the program starts. Errors: cancelled; io_error (the copy
  /// cannot be written).
  Result<> restore();
  /// Waits until the fibers of syncs have ended.
  void close() {
    syncs_.cancel();
    syncs_.join();
  }

  bool holds(const struct stat& file) const { return device_ == file.st_dev && file.st_nlink > 0; }
  OutsideFiles& outside() { return outside_; }

  // --- data_directory.cc: contents ---

  Outcome fsync(Thread& thread, int file);
  Outcome sync(Thread& thread);
  Outcome syncfs(Thread& thread, int file);
  Outcome statfs(Thread& thread, Address path, Address result);
  Outcome fstatfs(Thread& thread, int file, Address result);

  /// Without `position`, these two functions use the file's current offset.
  /// Requires: `file` is a regular file for which holds() is true.
  Outcome read(Thread& thread, const Descriptor& file, std::span<const Region> regions,
               std::optional<off_t> position);
  /// `origin` is the program's memory that `bytes` come from, if any.
  Outcome write(const Descriptor& file, std::string bytes, std::optional<off_t> position,
                std::span<const Region> origin);
  /// Reads without moving the file's offset. Returns: the count, or -errno.
  long read_at(const Descriptor& file, std::uint64_t offset, std::size_t size, Slice& bytes);
  /// Resizes the file on the simulated disk, but not the kernel's copy. Does nothing for files
  /// outside the data directory. Returns: 0 or -errno.
  long resize(Thread& thread, const Descriptor& file, std::uint64_t size, bool takes_space);

  // These take any file, also one outside the data directory.
  void after_open(const Descriptor& file);
  /// Call it before the kernel writes to a file for which holds() is false. Returns: 0 or -errno.
  long before_native_write(const Descriptor& file);
  /// Call it before the kernel sends bytes of the file. Returns: how many it may send, or -errno.
  long before_sending(const Descriptor& file, std::uint64_t offset, std::size_t size);
  void after_sending(const Descriptor& file, std::uint64_t offset, long count);

  // --- data_directory_mappings.cc ---

  Outcome mmap(Thread& thread, Address hint, std::size_t size, int protection, int flags, int file,
               off_t offset);
  Outcome mprotect(Thread& thread, Address address, std::size_t size);
  Outcome mremap(Thread& thread, Address address, std::size_t old_size, std::size_t size);
  Outcome msync(Thread& thread, Address address, std::size_t size);

  // These two do not suspend.
  /// Call it before a thread runs.
  void before_turn();
  /// Gives the simulated disk all that the program has stored through mappings.
  void collect_all();

  // --- data_directory_guards.cc ---
  // These two do not suspend.

  /// Call it before the thread's call returns a result.
  void after_call(Thread& thread);
  /// Call it when the thread has stopped for SIGBUS.
  void on_bus_error(const Thread& thread);

  // --- data_directory_names.cc ---
  // Each function carries out the thread's call. For a name in the data directory, it changes the
  // simulated disk first.

  long create(Thread& thread, const FileName& name, mode_t type);
  long link(Thread& thread, const FileName& from, const FileName& to);
  /// The same for an open file, which may come from O_TMPFILE.
  long link(Thread& thread, const Descriptor& file, const FileName& to);
  long remove(Thread& thread, const FileName& name, bool is_directory);
  long rename(Thread& thread, const FileName& from, const FileName& to, unsigned flags);

  /// One call transfers at most this many bytes. The program continues after a short read or write.
  static constexpr std::size_t transfer_bytes_max = 64 << 20;

 private:
  /// A file that this start has mapped, or a file from O_TMPFILE that it has synced.
  struct FollowedFile {
    ino_t inode = 0;
    std::string path;  // The file may have been renamed since.
    Descriptor copy;
    std::shared_ptr<CachedFile> cached;  // The fiber of a sync shares it.
    bool is_unnamed = false;
    ByteRanges mapped{};
    bool may_become_writable = false;   // A shared mapping was made from a writable descriptor.
    bool is_writable = false;           // Only such a file has to be compared.
    std::set<std::uint64_t> guarded{};  // The offsets of its mapped pages that are unreadable.
  };
  struct SyncedRange {
    std::shared_ptr<CachedFile> file;
    std::string path;
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
  };
  /// The state of one restore().
  struct Restoration {
    bool has_fault_of_names = false;
    std::map<std::uint64_t, std::string> first_paths{};  // The key is CachedFile::id().
    std::set<ino_t> copies{};
  };

  /// The path on the simulated disk; nothing if the file is not there.
  std::optional<std::string> path_of(const Descriptor& file) const;
  std::optional<std::string> path_of(const FileName& name) const;
  /// Returns whether the file was opened here with O_TMPFILE, and has not been linked.
  bool is_unnamed(const Descriptor& file) const;
  Outcome sync_file(const std::string& path, long result);
  Outcome start_sync(std::function<Result<>()> sync, std::string path, long result);
  Outcome sync_data();
  Result<> sync_tree(const std::string& path);
  Outcome tell_space(Thread& thread, const Descriptor& file, Address result);

  // data_directory_mappings.cc
  /// Both return nullptr for a file that is not on the simulated disk.
  FollowedFile* follow(const Descriptor& file);
  FollowedFile* followed(dev_t device, ino_t inode);
  void note_mapping(FollowedFile& file, std::uint64_t begin, std::uint64_t end);
  Outcome sync_ranges(std::vector<SyncedRange> ranges, long result);
  Duration age_of_stores() const;
  void collect(FollowedFile& file, std::uint64_t begin, std::uint64_t end);
  void collect(const struct stat& file, std::uint64_t begin = 0, std::uint64_t end = UINT64_MAX);
  /// `file` is the status from before the removal of a name.
  void forget_removed(const struct stat& file);
  void show_flipped_bits();
  /// Requires: all `bits` are in one page.
  void show(std::span<const FlippedBit> bits);

  // data_directory_guards.cc
  /// Leaves guards on exactly the unreadable pages in that range of addresses.
  void update_guards(Thread& thread, Address address, std::size_t size);
  void join_mapping(Thread& thread, Address address, std::size_t size);
  static void remap(Thread& thread, const FollowedFile& file, const MappedPart& part);
  static void load_last_page(const Descriptor& file, const CachedFile& cached);

  // data_directory_names.cc
  long after_change(Thread& thread, const Result<>& changed, const std::string& path,
                    bool is_to_exist);
  long finish_change(Thread& thread);
  long fail_change(const Error& error, const std::string& path);

  // data_directory_restore.cc
  Result<> restore_directory(const std::string& path, Restoration& restoration);
  Result<> restore_file(const std::string& path, Restoration& restoration);
  bool restore_link(const std::string& path, std::uint64_t id, Restoration& restoration);
  void adopt(const std::string& path) const;

  // These members never change.
  Env& env_;
  Container& container_;
  Scheduler& scheduler_;
  Condition& changed_;
  const std::string copy_;  // This process reaches the kernel's copy by this path.
  const std::optional<dev_t> device_;
  DiskCache* const cache_;  // It is null if `device_` is not set.
  // These members change, and exist only in memory.
  MetFaults met_;
  OutsideFiles outside_;
  /// The next write to each of these files fails, because the previous write was cut short.
  std::map<ino_t, Error> errors_due_;
  std::list<FollowedFile> followed_;  // The order is that of the first use, in each run.
  /// Where any process has mapped such a file. So most calls need not read /proc.
  ByteRanges mapped_addresses_;
  std::optional<Time> uncollected_since_;  // The first turn after the last periodic collection.
  bool has_guards_ = false;                // This start has made one.
  std::uint64_t repaired_pages_ = 0;       // The guarded pages that have become readable.
  std::map<pid_t, std::uint64_t> repaired_pages_of_;  // That count at each process's last call.
  TaskGroup syncs_;
};

/// Asks the kernel whether the thread may change the file or directory. The simulated disk knows no
/// owners.
bool may_write(Thread& thread, const Descriptor& file);
/// Joins two parts of a path on the simulated disk, whose root is "".
std::string path_below(const std::string& directory, const std::string& name);

}  // namespace faultline::sim::process
