// Fibers allow code that waits to be written as plain function calls.
//
// A fiber runs on its own stack, using Boost.Context's context switch, and gives up the processor
// only in park(). All waiting is built on park() and wake(). The simulated world and the real world
// differ only in which code calls wake().
//
// - Tasks (runtime/tasks.h) owns the fibers of one node. A TaskGroup joins some of them.
// - Cancellation is reported as a return value, and is permanent. Every later park() of a cancelled
//   fiber returns Wake::cancelled at once.
// - A crash drops fibers: park() throws FiberUnwind, and only destructors run. A fiber that was
//   joining a cancelled group continues until its next park() or spawn. The program aborts if a
//   fiber parks while it unwinds, for example in a destructor or after a catch (...) that swallows
//   the exception.
// - Each fiber has its own C++ exception globals, so that it may suspend inside a catch block.
#pragma once

#include <boost/context/detail/fcontext.hpp>
#include <cstdint>
#include <exception>
#include <string_view>
#include <utility>

#include "base/check.h"
#include "base/time.h"
#include "runtime/fiber_stack.h"

namespace faultline {

class Tasks;
class TaskGroup;

/// The reason why a parked fiber runs again.
enum class Wake : std::uint8_t { ready, timed_out, cancelled };

/// Thrown by park() and spawn() into a fiber that is being dropped. Never catch it.
struct FiberUnwind {};

class Fiber {
 public:
  std::string_view name() const { return name_; }
  /// Returns the fiber's id. Each Tasks numbers its fibers from 1 in spawn order, and never reuses
  /// an id.
  std::uint64_t id() const { return id_; }
  bool cancelled() const { return cancelled_; }
  Tasks& tasks() const { return *tasks_; }
  /// Returns how long the fiber and its jobs have run between the previous call and its last
  /// suspension. Reads no clock. In a world in which code takes no time, only jobs count.
  Duration take_run_time() { return std::exchange(run_time_, {}); }
  /// Called by Jobs::run().
  void add_run_time(Duration time) { run_time_ += time; }

  /// Returns the fiber that is running on this thread, or nullptr outside of fibers.
  static Fiber* current() { return current_; }

 private:
  friend class Tasks;
  friend class TaskGroup;
  friend class TimerQueue;
  friend class NoSuspend;
  friend Wake park(Time deadline);
  friend Wake park_uncancellable();

  enum class State : std::uint8_t { ready, running, parked, finished };
  /// Tracks idleness for Tasks::trim_idle_stacks(). One call marks a used stack as resting, and a
  /// later call trims it unless the fiber has run since.
  enum class Stack : std::uint8_t { used, resting, trimmed };
  enum class Drop : std::uint8_t {
    none,
    pending,    // The fiber is being dropped.
    unwinding,  // FiberUnwind has been thrown in the fiber.
  };
  static constexpr std::uint32_t not_armed = UINT32_MAX;

  Fiber(Tasks& tasks, std::string_view name, std::uint64_t id, FiberStack stack)
      : tasks_(&tasks), name_(name), id_(id), stack_(stack) {}

  bool is_dropped() const { return drop_ != Drop::none; }

  static inline constinit thread_local Fiber* current_ = nullptr;

  // These members never change.
  Tasks* const tasks_;
  const std::string_view name_;
  const std::uint64_t id_;
  const FiberStack stack_;
  /// Runs and then destroys the callable, which is stored below this object on the stack.
  void (*body_)(Fiber&) = nullptr;
  void* callable_ = nullptr;

  // These members change, and exist only in memory.
  boost::context::detail::fcontext_t context_ = nullptr;
  State state_ = State::ready;
  Wake wake_ = Wake::ready;
  bool cancelled_ = false;
  bool cancellable_ = true;  // Whether the current park() can be cancelled.
  Drop drop_ = Drop::none;
  Stack stack_use_ = Stack::used;
  std::uint32_t no_suspend_depth_ = 0;
  Time deadline_ = no_deadline;  // The deadline of the current park().
  /// The time at which the armed timer fires, which may be earlier than deadline_.
  Time timer_at_ = no_deadline;
  std::uint32_t timer_index_ = not_armed;
  Duration served_{};  // The run time charged to this fiber, which orders yielded fibers.
  Duration run_time_{};
  /// The links in the list of all fibers of tasks_, which is in spawn order.
  Fiber* older_ = nullptr;
  Fiber* newer_ = nullptr;
  TaskGroup* group_ = nullptr;
  Fiber* group_previous_ = nullptr;
  Fiber* group_next_ = nullptr;
  /// This field and the next hold the two words of __cxa_eh_globals.
  void* caught_exceptions_ = nullptr;
  unsigned uncaught_exceptions_ = 0;
  void* sanitizer_ = nullptr;  // AddressSanitizer's fake stack, or ThreadSanitizer's fiber handle.
};

/// Parks the running fiber until wake(), the deadline or cancellation. Returns at once if the fiber
/// is already cancelled. There are no spurious returns. After a timeout or cancellation, the caller
/// must remove itself from any wait queue.
Wake park(Time deadline = no_deadline);

/// Like park(), but ignores cancellation. Used to join children, which must not outlive their
/// parent.
Wake park_uncancellable();

/// Makes a parked fiber ready. No effect on one that is ready, running or finished. Requires:
/// called on the fiber's own thread.
void wake(Fiber& fiber);

/// Marks a region that holds references into shared state across calls: parking inside it stops the
/// program.
class NoSuspend {
 public:
  NoSuspend() : fiber_(Fiber::current()) {
    if (fiber_ != nullptr) ++fiber_->no_suspend_depth_;
  }
  ~NoSuspend() {
    if (fiber_ != nullptr) --fiber_->no_suspend_depth_;
  }
  NoSuspend(const NoSuspend&) = delete;
  NoSuspend& operator=(const NoSuspend&) = delete;

 private:
  Fiber* const fiber_;
};

}  // namespace faultline
