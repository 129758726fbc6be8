// An Operation is one asynchronous Asio call for which a fiber waits.
//
// The `Operation` and its buffers belong to the waiting fiber or its caller, and the kernel may
// write to the buffers until the call completes. So wait() never returns before the completion.
// After a timeout or a cancellation, it cancels the call and keeps waiting. The call may still
// succeed.
#pragma once

#include <cstddef>

#include "base/check.h"
#include "runtime/asio/asio_prelude.h"
#include "runtime/fiber.h"

namespace faultline::FAULTLINE_REACTOR {

class Operation {
 public:
  Operation() = default;
  Operation(const Operation&) = delete;
  Operation& operator=(const Operation&) = delete;

  /// Returns the callback to pass to Asio.
  auto callback() {
    return [this](const boost::system::error_code& error, std::size_t bytes = 0) {
      error_ = error;
      bytes_ = bytes;
      done_ = true;
      wake(*fiber_);
    };
  }

  /// Suspends until the callback has been called; calls `cancel()` when the deadline or a
  /// cancellation comes first.
  /// Returns: why the wait ended. The call's own outcome is error().
  template <class Cancel>
  Wake wait(Time deadline, Cancel&& cancel) {
    const Wake why = park(deadline);
    if (done_) return why;
    ENSURE(why != Wake::ready);
    cancel();
    while (!done_) park_uncancellable();
    return why;
  }

  const boost::system::error_code& error() const { return error_; }
  bool aborted() const { return error_ == boost::asio::error::operation_aborted; }
  std::size_t bytes() const { return bytes_; }

 private:
  Fiber* const fiber_ = Fiber::current();
  bool done_ = false;
  boost::system::error_code error_;
  std::size_t bytes_ = 0;
};

}  // namespace faultline::FAULTLINE_REACTOR
