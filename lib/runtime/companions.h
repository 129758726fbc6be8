// `Companions` is a group of interdependent fibers. When one ends, the owner should end the rest.
#pragma once

#include <string_view>
#include <utility>

#include "base/result.h"
#include "runtime/sync.h"
#include "runtime/tasks.h"

namespace faultline {

class Companions {
 public:
  explicit Companions(Tasks& tasks) : fibers_(tasks) {}

  /// Starts `body()`, which returns a Result<>. `name` must outlive the fiber, so pass a literal.
  template <class Body>
  void start(std::string_view name, Body&& body) {
    fibers_.spawn(name, [this, body = std::forward<Body>(body)] {
      const Result<> ended = body();
      if (outcome_ && !ended) outcome_ = ended;
      over_.set();
    });
  }

  /// Suspends until one of the fibers has ended. Errors: cancelled.
  Result<> wait() { return over_.wait(); }
  /// Returns the first error that a fiber has returned so far, if any.
  const Result<>& outcome() const { return outcome_; }
  /// Cancels the fibers that still run and waits for them.
  /// Returns: outcome() as it was before this call, because this cancellation is not an error.
  Result<> end() {
    const Result<> before = outcome_;
    fibers_.cancel();
    fibers_.join();
    return before;
  }

 private:
  Result<> outcome_;
  Event over_;
  TaskGroup fibers_;  // Declared last, because its fibers use the other members.
};

}  // namespace faultline
