// PartitionDirectories tracks where each partition's log is stored in the data directories.
//
//   TOPIC-INDEX/               one partition's log
//     partition.metadata       the topic's id. Written, durably, before all other files of the
//                              directory
//     partition.metadata.ID    empty; its name is the second copy of the id
//   deleted~ID/                a log that is being removed
//   durable-extents            how far each log is durable (durable_extents.h); in the first
//                              directory, for all of them
//   log-placement/             which logs lie in other directories than the first
//                              (log_directories.h)
//
// The metadata says which partitions should exist. This class only finds the partitions that are on
// disk. If a directory has no partition.metadata, a crash interrupted its creation, and it has
// never held a record. A directory is durably renamed before it is removed, so that its files
// cannot reappear under the name of a recreated topic. For the format, see
// docs/internals/formats/partition.md.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/topic_partition.h"
#include "base/uuid.h"
#include "broker/log/partition_log.h"
#include "broker/log/recovery/damaged_log.h"
#include "broker/replica/log_directories.h"
#include "broker/replica/repair/durable_extents.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {

/// Returns the partition to which a directory with this name would belong. No other code parses a
/// name such as "orders-3".
std::optional<TopicPartition> parse_partition_directory(std::string_view directory);

class PartitionDirectories {
 public:
  /// Requires: this process holds the data directory's lock for the lifetime of this object.
  PartitionDirectories(Env& env, Duration disk_timeout);

  /// Returns the state shared by all logs that are opened or created here. It has no limits until
  /// they are set.
  LogCommons& commons() { return commons_; }

  /// Add all further directories before find_logs().
  LogDirectories& directories() { return directories_; }

  /// Requires: find_logs() has succeeded.
  DurableExtents& extents() { return extents_; }

  /// The log of a partition that already existed on disk.
  struct FoundLog {
    std::unique_ptr<PartitionLog> log;  // The pointer is null if the log cannot be opened.
    /// The log cannot be opened because it is damaged, not because the disk failed to change it.
    bool refused = false;
    RecoveryReport report;
  };
  /// A partition's directory.
  struct FoundDirectory {
    TopicPartition name;
    Uuid topic_id;

    TopicIdPartition id() const { return {topic_id, name.partition}; }
  };

  /// Returns all partition directories, and removes those that a crash has left unfinished.
  /// Suspends. Returns only the first disk's errors; any other disk that fails goes offline.
  Result<std::vector<FoundDirectory>> find_logs();
  /// Recovers an existing log. Suspends. If the log cannot be opened, the call still succeeds, and
  /// FoundLog::log is nullptr. Errors: cancelled.
  Result<FoundLog> open_log(const FoundDirectory& found, const LogConfig& config);
  /// Requires: the log is not open. Suspends. Errors: as the disk.
  Result<DamagedLog> open_damaged(const FoundDirectory& found);
  /// Creates an empty log in the emptiest data directory, durably. Requires: no log of that name is
  /// in use. A leftover directory of that name is moved away first.
  Result<std::unique_ptr<PartitionLog>> create_log(const TopicPartition& name, const Uuid& topic_id,
                                                   const LogConfig& config);
  /// Durably renames the directory, and removes its files in the background. Reads in progress can
  /// continue. If the data directory is offline, the files stay until it is back.
  Result<> delete_log(const FoundDirectory& found);

 private:
  Result<std::vector<FoundDirectory>> find_logs_in(LogDirectory& data);
  Result<bool> adopt(const FoundDirectory& found, LogDirectory& data);
  Result<> take_offline(LogDirectory& data, const Error& why);
  LogContext context_in(LogDirectory& data);
  Result<> replace_lost_extent(const FoundDirectory& found);
  Result<std::unique_ptr<PartitionLog>> create_in(LogDirectory& data, const FoundDirectory& wanted,
                                                  const LogConfig& config);
  Result<std::optional<Uuid>> read_topic_id(Disk& disk, const std::string& directory,
                                            const std::vector<DirectoryEntry>& entries);
  Result<> write_topic_id(Disk& disk, const std::string& directory, const Uuid& topic_id);
  Result<> remove_leftover(Disk& disk, const std::string& directory);
  Result<> remove_half_made(Disk& disk, const std::string& directory,
                            const std::vector<DirectoryEntry>& entries);
  Result<bool> was_never_finished(Disk& disk, const std::string& directory,
                                  const std::vector<DirectoryEntry>& entries);
  Result<> put_away(Disk& disk, const std::string& directory);
  void remove_in_background(Disk& disk, const std::string& away);
  Uuid sample_id();
  Time deadline() const { return after(env_.clock.now(), disk_timeout_); }

  // These members never change.
  Env& env_;
  const Duration disk_timeout_;
  // These members change, and exist only in memory.
  LogCommons commons_;
  LogDirectories directories_;
  DurableExtents extents_;
  RandomStream ids_;
  Mutex removing_;
  TaskGroup removals_;
};

}  // namespace faultline
