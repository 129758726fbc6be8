// Endings lets the readers of a reactor learn only a few at a time that their peers have left.
//
// The kernel reports events in their order of arrival. A server spends ten times as long on closing
// a connection as on noting its end, so a request that arrives after thousands of ends would wait
// for all those closes. Instead, the readers wait here in their order, and the loop polls the
// sockets between each few of them. A listener accepts at most one connection in a turn of the
// loop, so closing keeps up with accepting however busy the loop is.
#pragma once

#include "runtime/asio/asio_prelude.h"
#include "runtime/sync.h"

namespace faultline::FAULTLINE_REACTOR {

/// Each io_context has one, which boost::asio::use_service() returns.
class Endings final : public boost::asio::io_context::service {
 public:
  static inline boost::asio::io_context::id id;

  explicit Endings(boost::asio::io_context& context) : service(context) {}

  /// Suspends if other readers have used up this turn of the loop. The deadline or a cancellation
  /// ends the wait early.
  void wait_for_turn(Time deadline) {
    if (passed_ == per_turn) {
      waiting_.wait(deadline);
    } else if (passed_++ == 0) {
      refill_next_turn();
    }
  }

 private:
  static constexpr unsigned per_turn = 4;

  void shutdown() override {}

  void refill_next_turn() {
    boost::asio::post(get_io_context(), [this] {
      passed_ = 0;
      while (passed_ < per_turn && waiting_.wake_one()) ++passed_;
      if (passed_ > 0) refill_next_turn();
    });
  }

  unsigned passed_ = 0;  // In this turn. A refill is posted whenever this is above zero.
  WaitQueue waiting_;
};

}  // namespace faultline::FAULTLINE_REACTOR
