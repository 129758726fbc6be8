// FurtherDirectories: the data directories of a broker besides the first. Each has a lock, an
// identity and a reserve of its own, and holds only logs
// (docs/internals/design/log.md#data-directories).
//
// An empty directory is formatted automatically only if none of the broker's logs is missing.
// Otherwise it may be the mount point of a disk that is not mounted, and stays offline until an
// operator formats it.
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
  /// The disk, which outlives the broker, or the reason why the directory could not be opened.
  Result<Disk*> disk;
};

class FurtherDirectories {
 public:
  /// `config` must outlive this object. It is used by open() and later calls.
  FurtherDirectories(Env& env, const BrokerConfig& config);
  ~FurtherDirectories();

  /// Locks the directories and reads their identities. A failed directory is not an error.
  /// Suspends.
  /// Errors: locked, invalid_argument (a directory belongs to another node, or holds metadata),
  /// cancelled.
  Result<> open(const std::vector<FurtherDisk>& disks);
  bool any_is_formatted() const;
  /// Adds these directories to the directories of `first`, which must be destroyed before this
  /// object. Suspends.
  /// Errors: invalid_argument (a directory belongs to another cluster, or is a copy of another
  /// directory); as the first disk; cancelled.
  Result<> attach_to(DataDirectory& first);
  /// Maintains the reserves of the directories. If a directory disappears, takes it offline even if
  /// no log writes to it. Errors: cancelled.
  Result<> run(LogDirectories& directories);

 private:
  struct Further;

  Result<> identify(Further& one);
  Result<> format(Further& one, const std::string& cluster_id);
  void watch(Further& one, LogDirectories& directories);

  // These members never change.
  Env& env_;
  const BrokerConfig& config_;
  const Duration disk_timeout_;
  // These members never change after open().
  std::vector<std::unique_ptr<Further>> all_;
};

}  // namespace faultline
