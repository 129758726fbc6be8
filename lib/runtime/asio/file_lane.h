// `FileLane` provides threads for calls that would block the reactor. `Completions` delivers their
// results to the reactor.
//
// A lane is a task queue with a few threads. Tasks with the same group key are equivalent, so
// running one of them completes all queued tasks of that group. This implements group commit: all
// syncs of a file share a key. Only one thread works on a group at a time, so a slower disk gets
// more tasks per sync.
//
// Finished tasks go into one list, and the reactor is woken only when that list becomes non-empty.
// The lane owns a task until it is done, so a task may outlive its caller. For example, a write
// keeps its buffers and continues after its caller has timed out.
#pragma once

#include <condition_variable>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

#include "runtime/fiber.h"
#include "runtime/sync.h"
#include "runtime/tasks.h"

namespace faultline {

class FileTask {
 public:
  virtual ~FileTask() = default;

  // Runs on a thread of the lane.
  virtual void execute() = 0;
  /// Takes over the outcome of `other`, which has the same group key.
  virtual void copy_outcome(const FileTask& other) = 0;

  // These members never change.
  const void* group_key = nullptr;  // The key is null if the task has no group.
  Fiber* waiter = nullptr;          // The waiter is null if no fiber waits for the task.
  // Only the reactor's thread uses these fields.
  bool done = false;
  bool abandoned = false;  // True if the waiter has given up.
};

using FileTasks = std::vector<std::unique_ptr<FileTask>>;

/// Collects the finished tasks of the lanes. Thread-safe except for deliver().
class Completions {
 public:
  /// `wake_reactor` is called from any thread. It must lead to a call of deliver() on the reactor's
  /// thread.
  explicit Completions(std::function<void()> wake_reactor)
      : wake_reactor_(std::move(wake_reactor)) {}

  void add(FileTasks tasks);
  /// Wakes the fibers that wait for tasks which are done.
  void deliver();

 private:
  const std::function<void()> wake_reactor_;
  std::mutex mutex_;
  FileTasks done_;
};

class FileLane {
 public:
  /// Threads are started on demand, up to the limit `threads`.
  FileLane(Completions& completions, std::size_t threads)
      : completions_(completions), thread_limit_(threads) {}
  ~FileLane() { stop(); }

  /// Finishes what was submitted and ends the threads. Nothing may be submitted afterwards.
  void stop();
  void submit(std::unique_ptr<FileTask> task);

 private:
  struct Worker {
    std::condition_variable called;
    bool idle = false;
    std::thread thread;
  };

  void work(Worker& self);
  // Requires: mutex_ is held.
  void start_worker();
  bool can_run(const FileTask& task) const;
  FileTasks take_group();
  Worker* claim_idle();

  Completions& completions_;
  const std::size_t thread_limit_;
  std::mutex mutex_;
  // Guarded by mutex_.
  FileTasks pending_;
  std::vector<const void*> running_keys_;
  std::list<Worker> workers_;
  /// The last worker in this list is woken first, because its memory may still be in a CPU cache.
  std::vector<Worker*> idle_;
  bool stopping_ = false;
};

namespace detail {

template <class Work>
class WorkTask final : public FileTask {
 public:
  explicit WorkTask(Work work) : work_(std::move(work)) {}

  void execute() override { outcome_.emplace(work_()); }
  void copy_outcome(const FileTask& other) override {
    // Only the tasks of a group share outcomes. Such an outcome is an error or nothing, so it can
    // always be copied.
    if constexpr (std::is_copy_constructible_v<Outcome>)
      outcome_ = static_cast<const WorkTask&>(other).outcome_;
  }

  using Outcome = std::invoke_result_t<Work&>;
  Outcome take() { return std::move(*outcome_); }

 private:
  Work work_;
  std::optional<Outcome> outcome_;
};

// Deletes the task when the caller's wait ends for any reason. An unfinished task is left to the
// lane instead.
struct TaskWaiter {
  FileTask* task;
  ~TaskWaiter() {
    if (task->done) {
      delete task;
    } else {
      task->abandoned = true;
    }
  }
};

}  // namespace detail

/// Suspends until `work()` has run on a lane's thread. `work` returns a Result and owns everything
/// it needs. Tasks with the same `group_key` must have the same Work type.
/// Errors: timed_out, cancelled (the work may still happen); the errors of `work()`.
template <class Work>
auto perform(FileLane& lane, Time deadline, Work work, const void* group_key = nullptr)
    -> std::invoke_result_t<Work&> {
  Fiber* fiber = Fiber::current();
  ENSURE(fiber != nullptr);
  if (fiber->cancelled()) return Error(Errc::cancelled);

  auto task = std::make_unique<detail::WorkTask<Work>>(std::move(work));
  task->group_key = group_key;
  task->waiter = fiber;
  const detail::TaskWaiter waiter{task.get()};
  auto& submitted = *task;
  lane.submit(std::move(task));

  const Wake why = park_for_disk(deadline, [&] { return submitted.done; });
  if (!submitted.done) return to_result(why).error();
  return submitted.take();
}

/// Suspends until `work()` has run on a lane's thread, even if the fiber is cancelled. So `work`
/// may use its caller's memory. Its processor time counts as the fiber's run time.
/// Requires: no task of that lane waits for a disk or a peer.
void perform_borrowing(FileLane& lane, const std::function<void()>& work);

/// Runs `work()` on a lane without waiting for it. May be called from any thread.
template <class Work>
void perform_later(FileLane& lane, Work work) {
  lane.submit(std::make_unique<detail::WorkTask<Work>>(std::move(work)));
}

}  // namespace faultline
