// DataDirectory: the directory of a supervised program whose files are on the node's simulated disk.
//
// The kernel keeps a copy of the directory in memory, so that opening, listing, locking and mapping files work as they are. Each
// call that changes a file or a name goes to the simulated disk first, and fails if that fails. Reads come from the simulated
// disk, and syncs go only there. At each start the copy is made anew from what the simulated disk has kept.
//
// A sync blocks only its own thread. Any other call holds up the whole program for as long as the disk takes.
// docs/testing/servers.md lists what is not modelled.
#pragma once

#include <sys/stat.h>

#include <map>
#include <optional>
#include <string>

#include "runtime/env.h"
#include "runtime/sync.h"
#include "sim/process/container.h"
#include "sim/process/thread.h"

namespace faultline::sim::process {

class DataDirectory {
 public:
  /// `changed` is notified when a sync has ended. Requires: the container's options have `has_disk`.
  DataDirectory(Env& env, Container& container, Condition& changed);

  /// Before the program starts. Suspends. Errors: cancelled; io_error (the copy cannot be written).
  Result<> restore();

  bool holds(const struct stat& file) const { return file.st_dev == device_; }
  // These answer a call, and may suspend. A call on another directory is left to the kernel.
  Answer read(Thread& thread);
  Answer write(Thread& thread);
  /// Any other call of `disk_calls` in filter.cc.
  Answer handle(Thread& thread);

  /// Waits until the fibers of syncs have ended.
  void close() {
    syncs_.cancel();
    syncs_.join();
  }

 private:
  /// A file of the directory that the program has open, and that still has a name.
  struct OpenFile {
    Descriptor copy;
    std::string path;  // on the simulated disk
    struct stat status{};
    int flags = 0;
  };

  // data_directory.cc: contents.
  std::optional<OpenFile> open_file(const Thread& thread, std::uint64_t number) const;
  Answer resize(const std::string& path, std::uint64_t size, bool takes_space);
  Answer sync(Thread& thread, const OpenFile& file, long result);
  void touch(const Descriptor& copy) const;

  // data_directory_names.cc: names.
  Result<> restore_directory(const std::string& path);
  Result<> restore_file(const std::string& path);
  Result<> copy_content(File& file, std::uint64_t size, const Descriptor& copy);
  std::optional<std::string> path_at(const Thread& thread, std::uint64_t directory, Address address) const;
  Answer open(Thread& thread, const std::optional<std::string>& path, std::uint64_t flags);
  Answer remove(Thread& thread, const std::optional<std::string>& path, bool is_directory);
  Answer rename(Thread& thread, const std::optional<std::string>& from, const std::optional<std::string>& to);
  Answer after_change(Thread& thread, const Result<>& changed, const std::string& path, bool is_to_exist);

  // Constant after construction.
  Env& env_;
  Container& container_;
  Condition& changed_;
  const std::string copy_;  // the path by which this process reaches the kernel's copy
  dev_t device_ = 0;
  // Volatile.
  std::map<ino_t, long> errors_due_;  // the next write fails, because the last one was cut short
  Time retries_end_;                  // until then, a read that fails is repeated
  TaskGroup syncs_;
};

/// -errno for an error of the simulated disk.
long failed_call(const Error& error);

/// The path on the simulated disk of a path that the program sees; nothing if that is outside of the data directory.
std::optional<std::string> path_on_disk(const std::string& seen);

}  // namespace faultline::sim::process
