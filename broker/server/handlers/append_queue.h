// AppendQueue: lets the produce requests of one connection be checked side by side, and makes them
// append in the order in which they arrived.
#pragma once

#include <cstdint>
#include <functional>

#include "base/result.h"
#include "runtime/sync.h"
#include "runtime/tasks.h"

namespace faultline {

class AppendQueue {
 public:
  using Ticket = std::uint64_t;
  /// A client that exceeds its quota is muted only after a response, so it gets this far ahead.
  static constexpr std::uint64_t requests_max = 8;

  /// The run time of the queue's fibers is added to `run_time`, which outlives this object.
  AppendQueue(Tasks& tasks, Duration& run_time) : run_time_(run_time), fibers_(tasks) {}

  /// Returns whether a request may append without the queue.
  bool is_idle() const { return ended_ == pushed_ && !is_closed_; }
  bool is_closed() const { return is_closed_; }

  /// Starts `check` on a new fiber. `append` follows when all earlier requests have appended. Both
  /// may suspend, but must not wait for the connection's memory, which later requests may hold.
  /// Suspends while the queue is full. Errors: closed, cancelled.
  Result<Ticket> push(std::function<void()> check, std::function<void()> append);
  /// Suspends until that request has appended. Errors: closed, cancelled.
  Result<> wait(Ticket ticket);
  /// Drops the requests whose turn has not begun, as if they had not been read. Suspends until all
  /// fibers have ended.
  void close();

 private:
  Duration& run_time_;
  Ticket pushed_ = 0;
  Ticket ended_ = 0;  // This is also the ticket whose turn it is.
  bool is_closed_ = false;
  Condition changed_;
  TaskGroup fibers_;
};

}  // namespace faultline
