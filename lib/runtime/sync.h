// Synchronisation between the fibers of one node: WaitQueue and, on top of it, Event, Mutex,
// Semaphore and Condition.
//
// One thread runs all fibers of a node, so none of these is atomic; they only order fibers across
// suspensions. All are first in, first out. Every wait takes a deadline in the node's monotonic
// time and fails with timed_out or cancelled.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <utility>

#include "base/check.h"
#include "base/result.h"
#include "base/time.h"
#include "runtime/fiber.h"

namespace faultline {

/// Wake::ready is success; the others are errors of the same name.
inline Result<> to_result(Wake wake) {
  if (wake == Wake::ready) [[likely]]
    return {};
  return Error(wake == Wake::timed_out ? Errc::timed_out : Errc::cancelled);
}

/// Fibers that wait for something, in order of arrival.
class WaitQueue {
 public:
  WaitQueue() = default;
  /// Requires: no fiber waits, unless the node is being dropped.
  ~WaitQueue();
  WaitQueue(const WaitQueue&) = delete;
  WaitQueue& operator=(const WaitQueue&) = delete;

  /// Suspends until the fiber is woken, times out or is cancelled. In all cases, it has left the
  /// queue on return.
  Wake wait(Time deadline = no_deadline);
  /// Wakes the fiber that has waited longest. Returns false if the queue is empty.
  bool wake_one();
  void wake_all();
  bool empty() const { return first_ == nullptr; }

 private:
  struct Waiter;
  void unlink(Waiter& waiter);

  Waiter* first_ = nullptr;
  Waiter* last_ = nullptr;
};

/// A flag that fibers wait for; once set it stays set until reset.
class Event {
 public:
  void set() {
    set_ = true;
    queue_.wake_all();
  }
  void reset() { set_ = false; }
  bool is_set() const { return set_; }
  Result<> wait(Time deadline = no_deadline) {
    if (set_) return {};
    return to_result(queue_.wait(deadline));
  }

 private:
  bool set_ = false;
  WaitQueue queue_;
};

/// Signals that something changed: wait() returns after the next notify_all(). Check the predicate
/// before and after waiting.
class Condition {
 public:
  Result<> wait(Time deadline = no_deadline) { return to_result(queue_.wait(deadline)); }
  /// Waits until `predicate()` holds.
  template <class Predicate>
  Result<> wait_until(Predicate&& predicate, Time deadline = no_deadline) {
    while (!predicate()) {
      if (Result<> woken = wait(deadline); !woken) return woken;
    }
    return {};
  }
  void notify_all() { queue_.wake_all(); }
  void notify_one() { queue_.wake_one(); }

 private:
  WaitQueue queue_;
};

/// A counting semaphore. Waiting fibers get permits in order of arrival, so that later small
/// requests cannot starve a large request.
class Semaphore {
 public:
  explicit Semaphore(std::uint64_t permits) : available_(permits) {}
  ~Semaphore();
  Semaphore(const Semaphore&) = delete;
  Semaphore& operator=(const Semaphore&) = delete;

  Result<> acquire(std::uint64_t count = 1, Time deadline = no_deadline);
  bool try_acquire(std::uint64_t count = 1);
  void release(std::uint64_t count = 1);
  std::uint64_t available() const { return available_; }
  /// Returns whether any fiber is waiting for permits.
  bool contended() const { return !requests_.empty(); }

 private:
  struct Request;
  void grant();

  std::uint64_t available_;
  std::deque<Request*> requests_;
};

/// A lock for code that suspends inside its critical section. Code that does not suspend needs no
/// lock.
class Mutex {
 public:
  class [[nodiscard]] Guard {
   public:
    explicit Guard(Mutex& mutex) : mutex_(&mutex) {}
    Guard(Guard&& other) noexcept : mutex_(std::exchange(other.mutex_, nullptr)) {}
    Guard& operator=(Guard&& other) noexcept {
      std::swap(mutex_, other.mutex_);
      return *this;
    }
    ~Guard() {
      if (mutex_ != nullptr) mutex_->permit_.release();
    }

   private:
    Mutex* mutex_;
  };

  Result<Guard> lock(Time deadline = no_deadline) {
    if (Result<> acquired = permit_.acquire(1, deadline); !acquired) return acquired.error();
    return Guard(*this);
  }

 private:
  Semaphore permit_{1};
};

/// Suspends until `time`. Errors: cancelled.
Result<> sleep_until(Time time);

/// Lets every other ready fiber run first. Errors: cancelled.
Result<> yield();

/// Lets other fibers run during long work. Returns at once unless the loop has been busy for a
/// millisecond. Otherwise it suspends, even if the fiber is cancelled. Among the fibers that have
/// yielded here, the one with the least CPU time continues first. Fibers that never call this
/// function run before all of them.
void maybe_yield();
/// Like maybe_yield(), for use before a step whose estimated duration is `expected`.
void maybe_yield_before(Duration expected);
/// Like maybe_yield(), for long work that the cluster waits for, such as a failover. The fiber lets
/// others run after each millisecond of its own work, but continues before those that have called
/// maybe_yield(), however many they are.
void maybe_yield_briefly();

}  // namespace faultline
