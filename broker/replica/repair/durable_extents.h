// DurableExtents: one file that says how far each log of this broker is durable.
//
// A log cannot show by itself that its end, its last segment or its whole directory is missing:
// what is left looks like a shorter log. So this record is kept apart from the logs, as the persist
// records of protocol-aware recovery are (Alagappan et al., FAST 2018, section 3.3.3). An
// acknowledgement waits until the file is written, which is what counts after `kill -9`. It does
// not wait for a second sync: the file is synced within a second, which is what counts after a
// power loss.
//
// An entry may be older than its log, but must never claim more. So it is withdrawn, durably,
// before the log is cut. Without the whole file, no log is known to be whole. Format:
// docs/internals/formats/partition.md.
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

  /// Reads the file, if there is one. Call it first. Suspends. Errors: as the disk.
  Result<> load();

  /// Whether the file is gone or damaged, and the controller does not know yet.
  bool is_incomplete() const { return is_incomplete_; }
  void note_loss_reported();

  std::optional<DurableExtent> of(const TopicIdPartition& log) const;
  std::vector<TopicIdPartition> logs() const;

  /// The log has this extent on its disk. Does not suspend: the file is written in the background.
  void note(const TopicIdPartition& log, const DurableExtent& extent);
  /// Waits until what has been noted is written, or its write has failed. Errors: timed_out (the
  /// disk hangs), cancelled.
  Result<> wait_written();
  /// Syncs what has been noted without the usual delay. Does not suspend.
  void sync_soon();
  /// Removes the log's entry, durably. Suspends. Errors: as the disk; the entry may still be in the
  /// file then.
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

  // Constant after construction.
  Env& env_;
  const Duration disk_timeout_;
  // Volatile.
  std::vector<std::optional<Entry>> slots_;  // The slots, in the same order as in the file.
  std::map<TopicIdPartition, std::size_t> slot_of_;
  std::set<std::size_t> free_slots_;
  /// The slots that have changed since they were last written.
  std::set<std::size_t> changed_slots_;
  std::unique_ptr<File> file_;
  bool fibers_run_ = false;
  bool is_incomplete_ = false;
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
