// PartitionDirectories tracks where each partition's log is stored in the data directories.
//
//   TOPIC-INDEX/, deleted~ID/  a log, and one that is being removed (log_folders.h)
//   stray~NAME~NUMBER/         what the broker cannot account for (stray_logs.h)
//   log-inventory[-changes]    which logs the broker was assigned (log_inventory.h)
//   durable-extents            how far each log is durable (durable_extents.h)
//   log-placement/             which logs lie in other directories than the first
//                              (log_directories.h)
//
// The last three are in the first directory, for all of them.
//
// The metadata says which partitions should exist. This class only finds the partitions that are on
// disk. It erases a folder on its caller's order, or if the folder is blank, and sets aside any
// other folder that is in the way. A folder is durably renamed before it is removed, so that its
// files cannot reappear under the name of a recreated topic.
#pragma once

#include <functional>
#include <map>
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
#include "broker/replica/folders/log_folders.h"
#include "broker/replica/folders/log_inventory.h"
#include "broker/replica/folders/stray_logs.h"
#include "broker/replica/log_directories.h"
#include "broker/replica/repair/durable_extents.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {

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
  LogInventory& inventory() { return inventory_; }
  StrayLogs& strays() { return strays_; }

  /// The log of a partition that already existed on disk.
  struct FoundLog {
    std::unique_ptr<PartitionLog> log;  // The pointer is null if the log cannot be opened.
    /// The log cannot be opened because it is damaged, not because the disk failed to change it.
    bool refused = false;
    RecoveryReport report;
    Error error;  // Why the log cannot be opened.
  };
  /// A partition's directory.
  struct FoundDirectory {
    TopicPartition name;
    Uuid topic_id;

    TopicIdPartition id() const { return {topic_id, name.partition}; }
  };

  /// Returns the folder of each partition that has one. Changes nothing. Suspends.
  /// Errors: invalid_argument (folders of different names claim one partition, and the inventory
  /// does not say which is right); those of the first disk. Any other disk that fails goes offline.
  Result<std::vector<FoundDirectory>> find_logs();
  /// Calls find_logs(), and then finishes what a crash has interrupted and sets copies aside.
  Result<std::vector<FoundDirectory>> take_logs();
  /// Recovers an existing log. Suspends. If the log cannot be opened, the call still succeeds, and
  /// FoundLog::log is nullptr. Errors: cancelled.
  Result<FoundLog> open_log(const FoundDirectory& found, const LogConfig& config);
  /// Requires: the log is not open. Suspends. Errors: as the disk.
  Result<DamagedLog> open_damaged(const FoundDirectory& found);
  /// Creates an empty log in the emptiest data directory, durably. Requires: no log of that name is
  /// in use. Anything else that has the name is set aside first.
  Result<std::unique_ptr<PartitionLog>> create_log(const TopicPartition& name, const Uuid& topic_id,
                                                   const LogConfig& config);
  /// Durably renames the directory, and removes its files in the background. Reads in progress can
  /// continue. Does nothing if the data directory is offline.
  Result<> delete_log(const FoundDirectory& found, EraseCause cause);
  /// Makes the log a stray, or removes it if it is blank. A failed rename leaves the stray under
  /// its old name. Suspends. Errors: cancelled.
  Result<> set_log_aside(const FoundDirectory& found, std::string_view why);
  /// Makes a stray the partition's log again, if one was that before. Returns: whether there was
  /// one. Requires: the partition has no folder. Suspends. Errors: as the disk.
  Result<bool> take_back_stray(const FoundDirectory& wanted);

 private:
  /// A change that find_logs() has found necessary, and that take_logs() makes.
  struct Chore {
    LogDirectory* data;
    std::function<Result<>()> run;
  };
  struct Candidate {
    LogDirectory* data;
    FoundDirectory log;
  };
  using Candidates = std::map<TopicIdPartition, std::vector<Candidate>>;

  // find_logs.cc
  Result<> find_logs_in(LogDirectory& data, Candidates& candidates);
  Result<> examine_folder(LogDirectory& data, const TopicPartition& name, Candidates& candidates);
  Result<FoundDirectory> choose(const std::vector<Candidate>& copies);
  Result<> adopt(const FoundDirectory& found, LogDirectory& data);
  void forget_finished_removals();

  // partition_directories.cc
  Result<> take_offline(LogDirectory& data, const Error& why);
  LogContext context_in(LogDirectory& data);
  Result<> replace_lost_extent(const FoundDirectory& found);
  Result<> create_folder(LogDirectory& data, const FoundDirectory& wanted);
  Result<> free_name(LogDirectory& data, const FoundDirectory& wanted);
  Result<bool> remove_if_blank(LogDirectory& data, const FoundDirectory& found);
  Result<> set_folder_aside(LogDirectory& data, const FoundDirectory& found, std::string_view why);
  Result<> put_away(LogDirectory& data, const std::string& folder, EraseCause cause);
  void remove_in_background(LogDirectory& data, const std::string& away);
  DiskTimeout timeout() const { return {env_.clock, disk_timeout_}; }
  Uuid sample_id();
  Time deadline() const { return after(env_.clock.now(), disk_timeout_); }

  // These members never change.
  Env& env_;
  const Duration disk_timeout_;
  // These members change, and exist only in memory.
  LogCommons commons_;
  LogDirectories directories_;
  DurableExtents extents_;
  LogInventory inventory_;
  StrayLogs strays_;
  std::vector<Chore> chores_;
  RandomStream ids_;
  Mutex removing_;
  TaskGroup removals_;
};

}  // namespace faultline
