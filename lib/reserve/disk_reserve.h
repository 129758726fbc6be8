// DiskReserve keeps space on a node's disk for the work that must continue when the disk is full
// (docs/internals/design/log.md#full-disks).
//
// It uses two mechanisms:
// - It measures the volume, and tells the logs when to refuse clients' records (disk_budget.h).
//   This keeps records from filling the disk.
// - It keeps a reserve file, and shrinks the file when an operation runs out of space. This helps
//   when another program fills the disk. The file grows again when there is space.
//
// The volume is measured once a second, or sooner if writes have used a fraction of the remaining
// space. Between measurements, each write only subtracts its size from the estimate.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>

#include "reserve/disk_budget.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {

// Both events are warnings, so that any log level that shows the full disk also shows the recovery.
inline constexpr TracePoint trace_disk_full{"disk.full", TraceLevel::warning};
inline constexpr TracePoint trace_disk_has_space{"disk.has_room", TraceLevel::warning};

/// The kind of data that an operation writes. The kind decides how much of the reserve the
/// operation may use.
enum class DiskClaim : std::uint8_t {
  records,  // Only small record writes may use the reserve, and never its last quarter.
  /// Checkpoints and directory entries may use the whole reserve, because deleting records needs
  /// them.
  notes,
  quorum,  // The quorum may use the whole reserve. After that, the operation waits for space.
};

/// Returns the budget for a volume of `total_bytes`, before any space is known to be free.
/// `setting` is disk.reserve.bytes.
DiskBudget plan_disk_budget(std::uint64_t total_bytes, std::int64_t setting);

class DiskReserve {
 public:
  /// Does nothing before open().
  DiskReserve(Env& env, std::int64_t setting, Duration disk_timeout)
      : env_(env), setting_(setting), timeout_(disk_timeout) {}

  /// Opens the reserve file, and grows it if there is space. From now on `budget` is kept up to
  /// date. Until node_started() is called, every operation waits for space unless `stop` is set.
  /// Suspends.
  /// Requires: the data directory is locked. Errors: cancelled.
  Result<> open(DiskBudget& budget, const Event& stop);
  void node_started() { stop_ = nullptr; }
  /// Returns whether there is a reserve. There is none if the setting is 0 or the volume has no
  /// size limit.
  bool is_kept() const { return kept_; }
  /// Measures the volume and refills the file, until it is cancelled. Requires: is_kept().
  Result<> run();
  /// Suspends until the disk is full, or until `deadline`. Errors: cancelled.
  Result<> wait_until_full(Time deadline);

  /// Calls `attempt(deadline)`, which needs about `bytes` of space. Retries for as long as the
  /// attempt fails with no_space and the reserve can release space.
  template <class Attempt>
  auto with_space(DiskClaim claim, std::uint64_t bytes, Time deadline, const Attempt& attempt)
      -> decltype(attempt(deadline)) {
    for (Need need{claim, static_cast<std::int64_t>(bytes)};;) {
      need.releases_before = releases_;
      auto done = attempt(std::max(deadline, deadline_after_wait_));
      if (done && need.has_waited) note_wait_over();
      if (done || done.error() != Errc::no_space) return done;
      if (!TRY(release_space(need))) return done;
    }
  }

  /// Notes that this many bytes were written.
  void note_written(std::uint64_t bytes);
  /// An operation has found no space.
  void note_no_space();
  /// Notes the size of a quorum file. The reserve grows by that size, because a node rewrites those
  /// files when it starts.
  void note_quorum_file(std::uint64_t bytes);

 private:
  struct Need {
    DiskClaim claim;
    std::int64_t bytes;
    // The amount that the last attempt released in addition to `bytes`.
    std::int64_t extra_bytes = 0;
    std::uint64_t releases_before = 0;
    bool has_waited = false;
  };

  Time deadline() const { return after(env_.clock.now(), timeout_); }
  Result<> set_foreign_file_aside();
  Result<> cut_file(std::int64_t bytes);
  void set_free(std::int64_t bytes);
  Result<> measure();
  void check();
  Result<> refill();
  Result<> extend(std::int64_t bytes);
  Result<> drop_surplus();
  Result<> shorten(std::int64_t bytes);
  Result<bool> release_space(Need& need);
  Result<bool> release(Need& need);
  void note_wait_over();

  // These members never change.
  Env& env_;
  const std::int64_t setting_;
  const Duration timeout_;
  // These members never change after open().
  DiskBudget* budget_ = nullptr;
  bool kept_ = false;
  std::int64_t base_bytes_ = 0;  // The size of the reserve without the part for the quorum's files.
  // These members change, and exist only in memory.
  const Event* stop_ = nullptr;  // This pointer is set only while the node starts.
  std::unique_ptr<File> file_;   // The file is null if there was no space to create it.
  std::int64_t held_bytes_ = 0;
  std::int64_t free_bytes_ = 0;
  std::int64_t measure_after_bytes_ = 0;
  std::uint64_t releases_ = 0;
  Time refill_from_{};
  /// Several operations share one deadline. This later deadline keeps a wait for space from using
  /// up their time.
  Time deadline_after_wait_{};
  Mutex resizing_;
  Event measure_now_;
  Event full_;
};

}  // namespace faultline
