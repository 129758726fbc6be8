// A wake-up costs more than a small write. So each thread has its own condition variable, and the
// thread that became idle last is called first. That makes a fifth of the futex calls that a
// notification for each task would.
#include "runtime/asio/file_lane.h"

#include <algorithm>
#include <system_error>

#include "runtime/asio/real_clock.h"

namespace faultline {
namespace {

// The most tasks that a thread takes at once. Batching pays off because reporting finished tasks
// costs two thread switches, which is more than a small write. The limit keeps the first of many
// large writes from waiting for the last.
constexpr std::size_t tasks_at_once = 16;

}  // namespace

void Completions::add(FileTasks tasks) {
  bool was_empty = false;
  {
    const std::lock_guard lock(mutex_);
    was_empty = done_.empty();
    for (std::unique_ptr<FileTask>& task : tasks) done_.push_back(std::move(task));
  }
  if (was_empty) wake_reactor_();
}

void Completions::deliver() {
  FileTasks done;
  {
    const std::lock_guard lock(mutex_);
    done.swap(done_);
  }
  for (std::unique_ptr<FileTask>& task : done) {
    if (task->abandoned) continue;
    task->done = true;
    // From here on, the task belongs to its waiter. If the waiter was about to give up, the wake-up
    // does nothing.
    wake(*task.release()->waiter);
  }
}

void FileLane::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    while (Worker* worker = claim_idle()) worker->called.notify_one();
  }
  for (Worker& worker : workers_) worker.thread.join();
  workers_.clear();
}

// Wakes one idle thread, unless the task's group is running. In that case, the thread that finishes
// the group looks for more work anyway. An unnecessary wake-up would cost more than most tasks.
void FileLane::submit(std::unique_ptr<FileTask> task) {
  Worker* worker = nullptr;
  {
    const std::lock_guard lock(mutex_);
    const bool runs_now = can_run(*task);
    pending_.push_back(std::move(task));
    if (!runs_now) return;
    worker = claim_idle();
    if (worker == nullptr && workers_.size() < thread_limit_) start_worker();
  }
  if (worker != nullptr) worker->called.notify_one();
}

// A container may limit its threads. The existing ones then do the work. Without any, the newest
// task is taken back, because it may refer to its caller's stack.
void FileLane::start_worker() {
  Worker& hired = workers_.emplace_back();
  try {
    hired.thread = std::thread([this, &hired] { work(hired); });
  } catch (const std::system_error&) {
    workers_.pop_back();
    if (!workers_.empty()) return;
    pending_.pop_back();
    throw;
  }
}

bool FileLane::can_run(const FileTask& task) const {
  return task.group_key == nullptr || std::find(running_keys_.begin(), running_keys_.end(),
                                                task.group_key) == running_keys_.end();
}

FileLane::Worker* FileLane::claim_idle() {
  if (idle_.empty()) return nullptr;
  Worker* worker = idle_.back();
  idle_.pop_back();
  worker->idle = false;
  return worker;
}

// Takes the first task whose group is not running, together with all other tasks of that group.
// Tasks without a group are taken one by one, or several at a time if the lane has only one thread.
FileTasks FileLane::take_group() {
  FileTasks group;
  const auto first =
      std::find_if(pending_.begin(), pending_.end(),
                   [&](const std::unique_ptr<FileTask>& task) { return can_run(*task); });
  if (first == pending_.end()) return group;

  const void* key = (*first)->group_key;
  if (key == nullptr) {
    const std::size_t most = thread_limit_ == 1 ? tasks_at_once : 1;
    auto last = first;
    while (last != pending_.end() && group.size() < most && (*last)->group_key == nullptr)
      group.push_back(std::move(*last++));
    pending_.erase(first, last);
    return group;
  }

  for (auto task = first; task != pending_.end(); ++task) {
    if ((*task)->group_key == key) group.push_back(std::move(*task));
  }
  std::erase(pending_, nullptr);
  running_keys_.push_back(key);
  return group;
}

void FileLane::work(Worker& self) {
  std::unique_lock lock(mutex_);
  for (;;) {
    FileTasks group = take_group();
    if (group.empty()) {
      if (stopping_) return;  // Any remaining task is left to the thread that runs its group.
      self.idle = true;
      idle_.push_back(&self);
      self.called.wait(lock, [&] { return !self.idle; });
      continue;
    }

    // Finishing a group can make several tasks runnable. Wake another thread if any are left.
    const auto runnable = [this](const std::unique_ptr<FileTask>& task) { return can_run(*task); };
    Worker* helper =
        std::any_of(pending_.begin(), pending_.end(), runnable) ? claim_idle() : nullptr;
    lock.unlock();
    if (helper != nullptr) helper->called.notify_one();

    const void* key = group.front()->group_key;
    for (const std::unique_ptr<FileTask>& task : group) {
      if (key == nullptr || task == group.front()) {
        task->execute();
      } else {
        task->copy_outcome(*group.front());
      }
    }

    std::erase_if(group,
                  [](const std::unique_ptr<FileTask>& task) { return task->waiter == nullptr; });
    if (!group.empty()) completions_.add(std::move(group));
    lock.lock();
    if (key != nullptr) std::erase(running_keys_, key);
  }
}

void perform_borrowing(FileLane& lane, const std::function<void()>& work) {
  Fiber* fiber = Fiber::current();
  ENSURE(fiber != nullptr);
  const auto timed = [&work] {
    const Duration before = thread_processor_time();
    work();
    return thread_processor_time() - before;
  };
  auto task = std::make_unique<detail::WorkTask<decltype(timed)>>(timed);
  task->waiter = fiber;
  const detail::TaskWaiter waiter{task.get()};
  auto& submitted = *task;
  lane.submit(std::move(task));

  while (!submitted.done) park_uncancellable();
  fiber->add_run_time(submitted.take());
}

}  // namespace faultline
