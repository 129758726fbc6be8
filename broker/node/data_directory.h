// DataDirectory: the lock and the identity of a node's data directory.
//
//   meta.properties            cluster id, node id and directory id, written once (format.h)
//   meta.copy                  the same with a checksum, from the first start on
//   cluster.key                the cluster's key (cli/node/key_file.h)
//   container                  only if a container began it (broker/founding/container_file.h)
//   roster                     only with zookeeper.connect (broker/registry/broker_registry.h)
//   last-clock                 the time at which the broker last ran (clock_file.h)
//   quorum/                    the metadata quorum's (quorum/store)
//   TOPIC-INDEX/, deleted~ID/  the logs of partitions (broker/replica/partition_directories.h)
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "base/result.h"
#include "base/uuid.h"
#include "broker/replica/partition_directories.h"
#include "runtime/env.h"

namespace faultline {

class DataDirectory {
 public:
  /// Locks and opens the directory.
  /// Errors: not_found (it was never formatted), locked (another process runs on it),
  /// invalid_argument (it belongs to another node id, if one is given), corrupt, io_error,
  /// cancelled.
  static Result<std::unique_ptr<DataDirectory>> open(Env& env, std::optional<std::int32_t> node_id,
                                                     Duration disk_timeout);

  const std::string& cluster_id() const { return cluster_id_; }
  std::int32_t node_id() const { return node_id_; }
  const Uuid& directory_id() const { return directory_id_; }
  /// Returns false for a directory that was formatted before clusters had keys.
  bool needs_cluster_key() const { return needs_cluster_key_; }
  /// Returns false for a broker's additional directories (further_directories.h).
  bool holds_metadata() const { return holds_metadata_; }
  PartitionDirectories& partitions() { return partitions_; }

 private:
  DataDirectory(Env& env, Duration disk_timeout, std::unique_ptr<DirectoryLock> lock);

  Result<> load_identity(Env& env, std::optional<std::int32_t> node_id, Duration disk_timeout);
  Result<> parse_identity(const Slice& bytes, std::optional<std::int32_t> node_id);

  // These members never change.
  const std::unique_ptr<DirectoryLock> lock_;
  // These members never change after open().
  std::string cluster_id_;
  std::int32_t node_id_ = -1;
  Uuid directory_id_;
  bool needs_cluster_key_ = true;
  bool holds_metadata_ = true;
  // These members change, and exist only in memory.
  PartitionDirectories partitions_;
};

}  // namespace faultline
