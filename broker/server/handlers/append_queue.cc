#include "broker/server/handlers/append_queue.h"

#include <utility>

#include "broker/catalog/probes.h"

namespace faultline {

Result<AppendQueue::Ticket> AppendQueue::push(std::function<void()> check,
                                              std::function<void()> append) {
  TRY(changed_.wait_until([this] { return is_closed_ || pushed_ - ended_ < requests_max; }));
  if (is_closed_) return Error(Errc::closed);

  const Ticket ticket = pushed_++;
  fibers_.spawn("produce", [this, ticket, check = std::move(check), append = std::move(append)] {
    check();
    if (ended_ != ticket) reachable(probes::check_overtakes);
    if (!changed_.wait_until([&] { return ended_ == ticket; })) return;
    if (!is_closed_) append();

    // A fiber's run time counts only up to its last suspension.
    static_cast<void>(yield());
    run_time_ += Fiber::current()->take_run_time();
    ++ended_;
    changed_.notify_all();
  });
  return ticket;
}

Result<> AppendQueue::wait(Ticket ticket) {
  TRY(changed_.wait_until([&] { return ended_ > ticket; }));
  if (is_closed_) return Error(Errc::closed);
  return {};
}

void AppendQueue::close() {
  is_closed_ = true;
  changed_.notify_all();
  fibers_.join();
}

}  // namespace faultline
