// DurableExtents: one file that records the durable offset range (the extent) of each log on this
// broker.
//
// A log cannot detect that it has lost its tail, its last segment or its whole directory, because
// the remainder looks like a shorter log. So the extents are stored apart from the logs, like the
// persist records of protocol-aware recovery (Alagappan et al., FAST 2018, section 3.3.3). An
// acknowledgement waits until this file is written, so that the entry survives `kill -9`. It does
// not wait for the sync that protects against a power loss, which follows within a second.
//
// An entry may lag behind its log, but must never claim records that the log lacks. So the entry is
// durably removed before the log is truncated. If this file is missing or damaged, no log is known
// to be complete. Format: docs/internals/formats/partition.md.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "base/topic_partition.h"
#include "broker/log/recovery/log_files.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {

inline constexpr std::string_view extents_file = "durable-extents";

class DurableExtents {
 public:
  DurableExtents(Env& env, Duration disk_timeout)
      : env_(env), disk_timeout_(disk_timeout), tasks_(env.tasks) {}

  /// Reads the file, if there is one. Call it first. Changes nothing. Suspends. Errors: as the
  /// disk.
  Result<> load();
  /// Removes the file if load() could not read it. Call it before any change. Suspends. Errors: as
  /// the disk.
  Result<> remove_if_unreadable();

  /// Returns whether the file is missing or damaged, and this has not yet been reported to the
  /// controller.
  bool is_incomplete() const { return is_incomplete_; }
  void note_loss_reported();

  std::optional<DurableExtent> of(const TopicIdPartition& log) const;
  std::vector<TopicIdPartition> logs() const;

  /// Records that `extent` of the log is durable. Does not suspend: the file is written in the
  /// background.
  void note(const TopicIdPartition& log, const DurableExtent& extent);
  /// Waits until all earlier note() calls are written to the file, or the write has failed. Errors:
  /// timed_out (the disk hangs), cancelled.
  Result<> wait_written();
  /// Requests a sync of the file without the usual delay. Does not suspend.
  void sync_soon();
  /// Makes all earlier note() calls durable. An incomplete file stays as it is. Suspends. Errors:
  /// as the disk.
  Result<> sync();
  /// Durably removes the log's entry. Suspends. After a disk error, the entry may still be in the
  /// file.
  Result<> withdraw(const TopicIdPartition& log);
  /// Works like withdraw(), but leaves an empty extent, so that the broker still reports the loss
  /// of the log.
  Result<> give_up(const TopicIdPartition& log);

 private:
  struct Entry {
    TopicIdPartition log;
    DurableExtent extent;
  };

  void wake_writer();
  void write_in_background();
  void sync_in_background();
  void rewrite_all();
  Result<> lower(const TopicIdPartition& log, const std::optional<Entry>& entry);
  Result<> write_changed();
  Result<> write_slots(std::size_t first, std::size_t end);
  Time deadline() const { return after(env_.clock.now(), disk_timeout_); }

  // These members never change.
  Env& env_;
  const Duration disk_timeout_;
  // These members change, and exist only in memory.
  std::vector<std::optional<Entry>> slots_;  // The slots, in the same order as in the file.
  std::map<TopicIdPartition, std::size_t> slot_of_;
  std::set<std::size_t> free_slots_;
  /// The slots that have changed since they were last written.
  std::set<std::size_t> changed_slots_;
  std::unique_ptr<File> file_;
  bool fibers_run_ = false;
  bool is_incomplete_ = false;
  bool is_unreadable_ = false;
  std::uint64_t changes_noted_ = 0;
  std::uint64_t changes_written_ = 0;
  Condition written_;
  Event changed_;        // This event wakes the writer.
  Event write_awaited_;  // This event ends the writer's pause.
  Event unsynced_;       // This event wakes the syncer.
  Event sync_urgent_;    // This event ends the syncer's pause.
  /// Syncs must not overlap, because a failed sync is reported only once. This lock is taken before
  /// writing_.
  Mutex syncing_;
  Mutex writing_;
  TaskGroup tasks_;  // This member is declared last, because its fibers use all other members.
};

}  // namespace faultline
