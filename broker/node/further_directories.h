// FurtherDirectories: the data directories of a broker besides the first. Each has a lock, an identity and a reserve of its own,
// and holds only logs (docs/internals/decisions/0032-data-directories.md).
//
// An empty directory is formatted by itself only while the broker misses no log. Otherwise it may be the mount point of a disk
// that is not mounted, and stays offline until an operator formats it.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/node/data_directory.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {

struct FurtherDisk {
  std::string path;
  Result<Disk*> disk;  // outlives the broker; or why the directory could not be opened
};

class FurtherDirectories {
 public:
  /// `config` outlives this, and is read from open() on.
  FurtherDirectories(Env& env, const BrokerConfig& config);
  ~FurtherDirectories();

  /// Takes the directories, and reads their identities. One that fails is no error. Suspends.
  /// Errors: locked, invalid_argument (it is another node's, or holds metadata), cancelled.
  Result<> open(const std::vector<FurtherDisk>& disks);
  bool any_is_formatted() const;
  /// Adds them to the directories of `first`, which must be destroyed before this is. Suspends.
  /// Errors: invalid_argument (one is of another cluster, or the copy of another); as the first disk; cancelled.
  Result<> attach_to(DataDirectory& first);
  /// Keeps their reserves, and takes a directory offline that is gone, although no log writes to it. Errors: cancelled.
  Result<> run(LogDirectories& directories);

 private:
  struct Further;

  Result<> identify(Further& one);
  Result<> format(Further& one, const std::string& cluster_id);
  void watch(Further& one, LogDirectories& directories);

  // Constant after construction.
  Env& env_;
  const BrokerConfig& config_;
  const Duration disk_timeout_;
  // Constant after open().
  std::vector<std::unique_ptr<Further>> all_;
};

}  // namespace faultline
