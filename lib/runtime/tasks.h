// Tasks: the fibers of one node, and the loop that runs them. TaskGroup: fibers that are cancelled
// and joined together.
//
// The real world and the simulated world each derive from Tasks. The subclass is notified when the
// first fiber becomes ready and when an earlier timer is armed. It decides when to call run_ready()
// and fire_timers(). Everything else about fibers is the same in both worlds.
//
// TaskGroup provides structured concurrency. It is the last member of the object that owns the
// work, and its destructor cancels the children and waits for them. After a crash there is nothing
// to wait for, because drop_all() unwinds the youngest fiber first, and so unwinds children before
// their parents.
#pragma once

#include <cstddef>
#include <exception>
#include <functional>
#include <map>
#include <new>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "runtime/clock.h"
#include "runtime/fiber.h"
#include "runtime/fiber_stack.h"
#include "runtime/timer_queue.h"

namespace faultline {

class Tasks {
 public:
  explicit Tasks(FiberStackPool& stacks) : stacks_(stacks) {}
  virtual ~Tasks();
  Tasks(const Tasks&) = delete;
  Tasks& operator=(const Tasks&) = delete;

  /// Starts a node's first fiber, which has no group. It runs at the next run_ready(). `name` must
  /// outlive the fiber, so use a string literal.
  template <class Body>
  void spawn_root(std::string_view name, Body&& body) {
    make_fiber(name, nullptr, std::forward<Body>(body));
  }

  // --- for the world ---

  /// Runs the fibers that are ready now, each until it parks. Those that become ready meanwhile
  /// wait for the next call. An exception that escapes a fiber (a failed test assertion) is
  /// rethrown here. Requires: called outside of fibers.
  void run_ready();
  bool has_ready() const { return !ready_.empty() || !yielded_.empty(); }
  /// Returns the time of the earliest armed timer. If that timer fires before its fiber's deadline,
  /// fire_timers() arms it again.
  Time next_timer() const { return timers_.next(); }
  /// Wakes every fiber whose deadline is at or before `now`.
  void fire_timers(Time now);
  /// Unwinds every fiber, youngest first. Requires: called outside of fibers; the node's Env is
  /// severed.
  void drop_all();
  /// Cancels every fiber: an orderly end of the node.
  void cancel_all();
  /// Returns unused stack pages to the kernel, for fibers that have not run since the last call. A
  /// fiber is trimmed once each time it becomes idle. One call trims at most `at_most` fibers
  /// (about 1 us each). Call it every few seconds.
  void trim_idle_stacks(std::size_t at_most);
  /// From now on, the next fiber is chosen at random among the ready fibers. With nullptr they run
  /// in order.
  void set_schedule(RandomStream* schedule) { schedule_ = schedule; }

  /// Queues the running fiber after all ready fibers; see yield() in runtime/sync.h.
  Wake yield_current();

  /// Measures the fibers' run times with `stopwatch`, which must outlive them. A world in which
  /// code takes no time does not call this.
  void set_stopwatch(const Clock& stopwatch) { stopwatch_ = &stopwatch; }
  /// See maybe_yield() in runtime/sync.h.
  void maybe_yield(Duration expected);
  void maybe_yield_briefly();

  /// How long fibers have run, by the stopwatch.
  Duration busy_time() const { return busy_time_; }
  /// A step is what a fiber does between two suspensions. No other fiber runs meanwhile.
  struct Step {
    Duration length{};
    std::string_view fiber;  // The fiber's name.
  };
  /// Returns the longest step since the last call, by the stopwatch.
  Step take_longest_step() { return std::exchange(longest_step_, {}); }
  std::size_t fiber_count() const { return fiber_count_; }
  bool dropping() const { return dropping_; }
  /// Returns the time until which no disk operation times out, because the process was paused for
  /// a second or more. That is as long again as the pause, up to ten seconds.
  Time pause_excuses_until() const { return pause_excuses_until_; }

 protected:
  /// The world says that no fiber could run in this period.
  void note_pause(Time from, Time until);
  /// Tells the world that the first fiber has become ready. The world must call run_ready() soon.
  virtual void on_ready() = 0;
  /// Tells the world that next_timer() has become earlier. The world must call fire_timers() at
  /// `at`.
  virtual void on_earlier_timer(Time at) = 0;

 private:
  friend class TaskGroup;
  friend Wake park(Time deadline);
  friend Wake park_uncancellable();
  friend void wake(Fiber& fiber);

  template <class Body>
  Fiber& make_fiber(std::string_view name, TaskGroup* group, Body&& body);
  Fiber& place_fiber(std::string_view name, std::size_t callable_bytes, void (*body)(Fiber&));
  void start(Fiber& fiber, TaskGroup* group);
  Wake park_current(Time deadline, bool cancellable);
  void make_ready(Fiber& fiber, Wake why);
  void cancel(Fiber& fiber);
  void resume(Fiber& fiber);
  void announce();
  void resume_yielded();
  void finish(Fiber& fiber);
  static void entry(boost::context::detail::transfer_t transfer);
  void switch_to_loop(Fiber& fiber);
  [[noreturn]] static void unwind(Fiber& fiber);

  // These members never change.
  FiberStackPool& stacks_;
  // These members change, and exist only in memory.
  TimerQueue timers_;
  std::vector<Fiber*> ready_;
  std::vector<Fiber*> running_batch_;
  Fiber* oldest_ = nullptr;
  Fiber* newest_ = nullptr;
  std::size_t fiber_count_ = 0;
  std::uint64_t next_id_ = 1;
  RandomStream* schedule_ = nullptr;
  bool dropping_ = false;
  bool announced_ = false;  // Whether on_ready() has been called and run_ready() is still pending.
  const Clock* stopwatch_ = nullptr;
  /// The fibers suspended in maybe_yield(), keyed by their expected Fiber::served_ after the next
  /// step.
  std::multimap<Duration, Fiber*> yielded_;
  /// The baseline for Fiber::served_. It keeps an idle fiber from accumulating unlimited credit.
  Duration served_floor_{};
  Duration busy_time_{};
  Time turn_began_{};
  Time resumed_at_{};  // The time at which the running fiber was resumed.
  Time last_shared_turn_{};
  bool in_shared_turn_ = false;  // Whether the fibers that yielded are running now.
  boost::context::detail::fcontext_t loop_context_ = nullptr;
  const void* loop_stack_bottom_ = nullptr;  // The sanitizers need the bounds of the loop's stack.
  std::size_t loop_stack_bytes_ = 0;
  void* loop_sanitizer_ = nullptr;
  std::exception_ptr escaped_;
  Step longest_step_;
  Time pause_excuses_until_ = Time::min();
};

/// Parks like park() for a disk operation, which makes `is_done` true and then wakes the fiber. A
/// deadline that a pause of the process has used up is extended.
Wake park_for_disk(Time deadline, const std::function<bool()>& is_done);

class TaskGroup {
 public:
  explicit TaskGroup(Tasks& tasks) : tasks_(tasks) {}
  /// Cancels and joins. May suspend, and so may throw FiberUnwind.
  ~TaskGroup() noexcept(false);
  TaskGroup(const TaskGroup&) = delete;
  TaskGroup& operator=(const TaskGroup&) = delete;

  /// Starts `body()` as a fiber. If the group is cancelled, the fiber starts cancelled. `name` must
  /// outlive the fiber, so use a string literal.
  template <class Body>
  void spawn(std::string_view name, Body&& body) {
    tasks_.make_fiber(name, this, std::forward<Body>(body));
  }

  /// Cancels every child, now and future.
  void cancel();
  /// Waits until no child is left. If the caller is cancelled meanwhile, so are the children.
  void join();

  std::size_t size() const { return size_; }
  bool cancelled() const { return cancelled_; }

 private:
  friend class Tasks;
  void add(Fiber& fiber);
  void remove(Fiber& fiber);

  Tasks& tasks_;
  Fiber* first_ = nullptr;
  Fiber* joiner_ = nullptr;
  std::size_t size_ = 0;
  bool cancelled_ = false;
};

template <class Body>
Fiber& Tasks::make_fiber(std::string_view name, TaskGroup* group, Body&& body) {
  using Callable = std::decay_t<Body>;
  static_assert(alignof(Callable) <= 16);
  static_assert(sizeof(Callable) <= 4096,
                "a fiber's captures live on its stack; put large ones behind a pointer");
  Fiber& fiber = place_fiber(name, sizeof(Callable), [](Fiber& self) {
    struct Destroy {
      Callable* callable;
      ~Destroy() { callable->~Callable(); }
    };
    auto* callable = static_cast<Callable*>(self.callable_);
    const Destroy destroy{callable};
    if (!self.is_dropped()) (*callable)();
  });
  new (fiber.callable_) Callable(std::forward<Body>(body));
  start(fiber, group);
  return fiber;
}

}  // namespace faultline
