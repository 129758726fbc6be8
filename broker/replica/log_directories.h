// LogDirectories tracks a broker's data directories, whether each directory works, and which
// directory holds each log (docs/internals/design/log.md#data-directories).
//
// The first directory holds the metadata, and the broker cannot run without it. It also holds a
// *placement note* for each log in another directory: the empty file
// log-placement/TOPIC-ID.INDEX.DIRECTORY-ID. The note is durable before the log gets a record, and
// is removed only after the log is deleted. From the notes, the broker knows which logs are missing
// when a directory is gone, and which of two copies of a log is current.
//
// A directory that has failed stays offline until the broker starts again.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/topic_partition.h"
#include "base/uuid.h"
#include "reserve/disk_budget.h"
#include "runtime/env.h"

namespace faultline {

inline constexpr std::string_view placement_directory = "log-placement";

struct LogDirectory {
  std::string path{};
  Disk* disk = nullptr;      // The pointer is null if the directory could not be opened.
  Uuid id{};                 // The id is zero if it is unknown or if this is the first directory.
  bool takes_logs = true;    // This is false for a metadata.log.dir that is not in log.dirs.
  bool is_cordoned = false;  // A cordoned directory gets a new log only if no other one can.
  std::optional<Error> failure{};  // The reason why the directory is offline.
  DiskBudget budget{};
  std::size_t log_count = 0;

  /// Returns the total and free bytes of the directory's volume. Suspends. Errors: `failure`, if it
  /// is set; any disk error.
  Result<DiskSpace> space(Time deadline) const {
    return failure ? Result<DiskSpace>(*failure) : disk->space(deadline);
  }
};

class LogDirectories {
 public:
  /// The first directory is the disk of `env`.
  LogDirectories(Env& env, Duration disk_timeout)
      : env_(env), disk_timeout_(disk_timeout), all_(1) {
    first().disk = &env.disk;
  }

  /// References to the directories stay valid.
  std::deque<LogDirectory>& all() { return all_; }
  LogDirectory& first() { return all_.front(); }
  std::size_t offline_count() const;
  /// Returns whether any working directory accepts new logs.
  bool can_take_logs() const;

  /// Takes a directory offline. Requires: it is not the first one. Does not suspend.
  void fail(LogDirectory& directory, const Error& why);
  /// Called after a directory has gone offline; must not suspend.
  void on_failure(std::function<void()> listener) { failure_listener_ = std::move(listener); }

  /// Reads the placement notes. Suspends. Errors: any disk error.
  Result<> load();
  /// Returns the logs that have a placement note.
  std::vector<TopicIdPartition> noted_logs() const;
  bool is_noted(const TopicIdPartition& log) const { return notes_.contains(log); }
  /// Returns the id of the directory in the log's placement note. Requires: is_noted().
  const Uuid& noted_directory(const TopicIdPartition& log) const { return notes_.at(log); }
  /// Returns whether the log's placement note refers to `directory`. A log without a note belongs
  /// in the first directory.
  bool belongs_in(const TopicIdPartition& log, const LogDirectory& directory) const;
  /// Returns whether the log's directory is offline. Also returns true if the log may be in a
  /// directory with an unreadable id.
  bool is_offline(const TopicIdPartition& log) const;
  /// Returns whether any placement note refers to an unknown directory id.
  bool lacks_directory() const;

  /// Returns the directory in which the log was found or created, or nullptr if there is none.
  LogDirectory* home_of(const TopicIdPartition& log) const;
  /// Returns the directory with the fewest logs, for a new log. Returns a full directory only if
  /// all are full. Requires: can_take_logs().
  LogDirectory& emptiest();
  /// Assigns the log to `directory`, in memory only.
  void set_home(const TopicIdPartition& log, LogDirectory& directory);
  /// Undoes set_home(), and keeps the placement note.
  void clear_home(const TopicIdPartition& log);
  /// Durably updates the log's placement note to match set_home(). Suspends. Errors: any disk
  /// error.
  Result<> note_home(const TopicIdPartition& log);
  /// Durably removes the log's placement note, and undoes set_home(). Suspends. Errors: any disk
  /// error.
  Result<> forget(const TopicIdPartition& log);

 private:
  Result<> remove_note(const TopicIdPartition& log);
  Time deadline() const { return after(env_.clock.now(), disk_timeout_); }

  // These members never change.
  Env& env_;
  const Duration disk_timeout_;
  // These members are stored on disk.
  /// Includes notes whose creation has failed, because they may be on the disk.
  std::map<TopicIdPartition, Uuid> notes_;
  // These members change, and exist only in memory.
  std::deque<LogDirectory> all_;
  std::map<TopicIdPartition, LogDirectory*> homes_;
  bool has_placement_directory_ = false;  // Whether log-placement/ exists durably.
  std::function<void()> failure_listener_;
};

}  // namespace faultline
