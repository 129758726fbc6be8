// ReadRepair runs one shared repair (repair.h) for all reads of a partition that find damage. The
// reads are retried afterwards. The replica continues to lead or follow during the repair.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>

#include "base/time.h"
#include "broker/log/checkpoint/unrepaired_ranges.h"
#include "runtime/sync.h"

namespace faultline {

class ReadRepair {
 public:
  /// `begin()` must start a repair without suspending. This class notifies `changed` when a repair
  /// progresses or ends. The owner must notify it when the replica's role ends.
  ReadRepair(std::function<void()> begin, Condition& changed)
      : begin_(std::move(begin)), changed_(changed) {}

  /// Starts a repair, unless one is running. A running repair also covers the damage that was found
  /// since it began.
  void start() {
    if (!std::exchange(runs_, true)) begin_();
  }
  /// Records that the repair has replaced some damaged batches with intact copies.
  void progressed() {
    ++times_progressed_;
    last_failure_ = -1;
    changed_.notify_all();
  }
  /// Records that the damage from `offset` up to `end` (exclusive) could not be repaired.
  void failed_at(std::int64_t offset, std::int64_t end) {
    last_failure_ = offset;
    failures_[offset] = end;
  }
  std::int64_t last_failure() const { return last_failure_; }
  /// Returns the begin and end of each range that could not be repaired. The damage may be gone by
  /// now: first_unrepaired() checks that.
  const UnrepairedRanges& failures() const { return failures_; }
  void forget_failure(std::int64_t offset) {
    failures_.erase(offset);
    if (last_failure_ == offset) last_failure_ = -1;
  }
  /// Returns the ranges in the log's file.
  const UnrepairedRanges& saved() const { return saved_; }
  void note_saved(UnrepairedRanges ranges) { saved_ = std::move(ranges); }
  /// Takes over the ranges that were saved before the log was opened.
  void restore(const UnrepairedRanges& ranges) { failures_ = saved_ = ranges; }
  /// Records that the repair has finished, whether or not damage remains.
  void ended() {
    runs_ = false;
    changed_.notify_all();
  }

  std::uint64_t times_progressed() const { return times_progressed_; }
  /// Waits until times_progressed() exceeds `times`, the repair ends, or `over()` returns true.
  /// First starts a repair if the count still equals `times`. Suspends.
  /// Returns: whether there was progress, so that another read may succeed.
  template <class Over>
  bool wait(std::uint64_t times, Time deadline, Over over) {
    if (times_progressed_ == times) start();
    const auto done = [&] { return times_progressed_ != times || !runs_ || over(); };
    static_cast<void>(changed_.wait_until(done, deadline));
    return times_progressed_ != times;
  }

 private:
  const std::function<void()> begin_;
  Condition& changed_;
  bool runs_ = false;
  std::uint64_t times_progressed_ = 0;
  std::int64_t last_failure_ = -1;
  UnrepairedRanges failures_;
  UnrepairedRanges saved_;
};

}  // namespace faultline
