// RealDisk gives access to the machine's files below one data directory.
//
// Each kind of work has its own lane (file_lane.h), so that none waits for another:
// - Calls that open, create or rename run in the order in which they were requested.
// - Writes and truncations run in that order for each file (write_lanes.h).
// - Syncs are grouped by file.
// - Reads use a lane if they miss the page cache.
// - Removals are separate, because they can take a millisecond per megabyte.
//
// Cached reads and small writes run directly on the reactor's thread.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/asio/file_lane.h"
#include "runtime/asio/write_lanes.h"
#include "runtime/disk.h"

namespace faultline {

struct DiskLanes {
  // Names have one thread, so that no call overtakes one whose caller has timed out. Reads have
  // enough threads to keep a device's queue busy. Syncs have more threads, because every log syncs
  // separately and a sync spends its milliseconds only waiting. Removals have two threads, so that
  // one huge file does not delay the others.
  DiskLanes(Completions& completions_of_all, Duration delay_of_syncs, std::size_t write_threads)
      : sync_delay(delay_of_syncs),
        completions(completions_of_all),
        names(completions, 1),
        writes(completions, write_threads),
        syncs(completions, 16),
        reads(completions, 4),
        removals(completions, 2) {}
  // Requires: no fiber is left.
  ~DiskLanes() {
    names.stop();
    writes.stop();
    syncs.stop();
    reads.stop();
    // This call destroys the tasks that no fiber waits for. Destroying the last task of a file
    // closes its descriptor.
    completions.deliver();
    removals.stop();
  }

  const Duration sync_delay;  // The lane's thread sleeps this long before each sync.
  Completions& completions;
  FileLane names;
  WriteLanes writes;
  FileLane syncs;
  FileLane reads;
  FileLane removals;
};

/// A file descriptor that is closed when its last user, a File or a task in a lane, is destroyed.
/// Closing may free the blocks of a removed file, so it runs in the lane for removals.
class Descriptor {
 public:
  Descriptor(int number, std::string path, FileLane& removals)
      : number_(number), path_(std::move(path)), removals_(removals) {}
  ~Descriptor();
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;

  int number() const { return number_; }
  const std::string& path() const { return path_; }

 private:
  const int number_;
  const std::string path_;
  FileLane& removals_;
};

class RealDisk final : public Disk {
 public:
  /// If `directory` is empty, all calls on the disk fail with `unsupported`.
  static Result<std::unique_ptr<RealDisk>> open(const std::string& directory, DiskLanes& lanes);
  ~RealDisk() override;

  Result<std::unique_ptr<File>> open(std::string_view path, OpenMode mode, Time deadline) override;
  Result<> rename(std::string_view from, std::string_view to, Time deadline) override;
  Result<> remove(std::string_view path, Time deadline) override;
  Result<> create_directory(std::string_view path, Time deadline) override;
  Result<> remove_directory(std::string_view path, Time deadline) override;
  Result<std::vector<DirectoryEntry>> list(std::string_view path, Time deadline) override;
  Result<> sync_dir(std::string_view path, Time deadline) override;
  Result<DiskSpace> space(Time deadline) override;
  Result<std::unique_ptr<DirectoryLock>> lock() override;

 private:
  RealDisk(std::string directory, int root, DiskLanes& lanes)
      : directory_(std::move(directory)), root_(root), lanes_(lanes) {}
  /// Refuses paths that lead out of the data directory. Errors: invalid_argument, unsupported.
  Result<std::string> checked(std::string_view path, bool may_be_root = false) const;

  const std::string directory_;
  const int root_;  // The descriptor of the data directory.
  DiskLanes& lanes_;
};

}  // namespace faultline
