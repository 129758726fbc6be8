// DataDirectory stores a supervised program's data directory on the node's simulated disk.
//
// The kernel keeps a copy of the directory in memory, so that opening, listing, locking and mapping
// files need no emulation. A call that changes a file or a name goes to the simulated disk first,
// and fails on a disk error. Reads and syncs go only to the simulated disk. Each time the program
// starts, the copy is rebuilt from the simulated disk.
//
// A sync blocks only its own thread. Any other call holds up the whole program for as long as the
// disk takes.
// docs/testing/servers.md lists what is not modelled.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "runtime/env.h"
#include "runtime/sync.h"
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

  // --- data_directory.cc: contents ---

  Outcome fsync(Thread& thread, int file);
  Outcome sync(Thread& thread);
  Outcome syncfs(Thread& thread, int file);
  Outcome mmap(Thread& thread, Address hint, std::size_t size, int protection, int flags, int file);
  Outcome mprotect(Thread& thread, Address address, std::size_t size);

  /// Without `position`, these two functions use the file's current offset.
  /// Requires: `file` is a regular file for which holds() is true.
  Outcome read(Thread& thread, const Descriptor& file, std::span<const Region> regions,
               std::optional<off_t> position);
  Outcome write(const Descriptor& file, std::string bytes, std::optional<off_t> position);
  /// Resizes the file on the simulated disk, but not the kernel's copy. Does nothing for files
  /// outside the data directory. Returns: 0 or -errno.
  long resize(Thread& thread, const Descriptor& file, std::uint64_t size, bool takes_space);

  // --- data_directory_names.cc ---
  // Each function carries out the thread's call. For a name in the data directory, it changes the
  // simulated disk first.

  long create(Thread& thread, const FileName& name, mode_t type);
  long link(Thread& thread, const FileName& from, const FileName& to);
  long remove(Thread& thread, const FileName& name, bool is_directory);
  long rename(Thread& thread, const FileName& from, const FileName& to, unsigned flags);

  /// One call transfers at most this many bytes. The program continues after a short read or write.
  static constexpr std::size_t transfer_bytes_max = 64 << 20;

 private:
  /// The path on the simulated disk; nothing if the file is not there.
  std::optional<std::string> path_of(const Descriptor& file) const;
  std::optional<std::string> path_of(const FileName& name) const;
  Outcome sync_file(const std::string& path, long result);
  Outcome start_sync(std::function<Result<>()> sync, long result);
  Result<> sync_tree(const std::string& path);
  void keep_mapped_content(const FileName& name, const std::string& path);
  long after_change(Thread& thread, const Result<>& changed, const std::string& path,
                    bool is_to_exist);
  long finish_change(Thread& thread);
  long fail_change(const Error& error);

  // data_directory_restore.cc
  Result<> restore_directory(const std::string& path);
  Result<> restore_file(const std::string& path);
  Result<bool> copy_content(File& file, std::uint64_t size, const Descriptor& copy);
  void adopt(const std::string& path) const;

  // These members never change.
  Env& env_;
  Container& container_;
  Scheduler& scheduler_;
  Condition& changed_;
  const std::string copy_;  // This process reaches the kernel's copy by this path.
  std::optional<dev_t> device_;
  // These members change, and exist only in memory.
  /// The next write to each of these files fails, because the previous write was cut short.
  std::map<ino_t, long> errors_due_;
  /// The address ranges of read-only file mappings, in any process. mprotect() could make them
  /// writable.
  std::set<std::pair<Address, Address>> read_only_mappings_;
  Time retries_end_;  // A failed read is retried until this time.
  TaskGroup syncs_;
};

/// Converts an error of the simulated disk to -errno.
long failed_call(const Error& error);
/// Asks the kernel whether the thread may change the file or directory. The simulated disk knows no
/// owners.
bool may_write(Thread& thread, const Descriptor& file);
/// Joins two parts of a path on the simulated disk, whose root is "".
std::string path_below(const std::string& directory, const std::string& name);

}  // namespace faultline::sim::process
