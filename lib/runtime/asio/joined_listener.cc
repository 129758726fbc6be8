#include "runtime/asio/joined_listener.h"

#include <deque>
#include <utility>

#include "base/check.h"
#include "runtime/sync.h"
#include "runtime/tasks.h"

namespace faultline {
namespace {

class JoinedListener final : public Listener {
 public:
  explicit JoinedListener(std::vector<std::unique_ptr<Listener>> listeners)
      : listeners_(std::move(listeners)) {}

  Result<std::unique_ptr<Stream>> accept(Time deadline) override {
    if (Fiber::current()->cancelled()) return Error(Errc::cancelled);
    while (accepted_.empty()) {
      const Result<> waited = accept_from_any(deadline);
      if (!waited && accepted_.empty()) return waited.error();
    }
    std::unique_ptr<Stream> stream = std::move(accepted_.front());
    accepted_.pop_front();
    return stream;
  }

  const Endpoint& local() const override { return listeners_.front()->local(); }

  void close() override {
    for (const std::unique_ptr<Listener>& listener : listeners_) listener->close();
    accepted_.clear();
  }

 private:
  /// Waits on all sockets until one has a connection or an error, or until another fiber has added
  /// to `accepted_`.
  Result<> accept_from_any(Time deadline) {
    Result<> outcome;
    TaskGroup accepting(Fiber::current()->tasks());
    for (const std::unique_ptr<Listener>& listener : listeners_) {
      accepting.spawn("accept", [this, &outcome, &socket = *listener] {
        Result<std::unique_ptr<Stream>> stream = socket.accept(no_deadline);
        if (stream) {
          accepted_.push_back(*std::move(stream));
        } else if (stream.error() != Errc::cancelled) {
          outcome = stream.error();
        }
        changed_.notify_all();
      });
    }

    const Result<> waited =
        changed_.wait_until([&] { return !accepted_.empty() || !outcome; }, deadline);
    accepting.cancel();
    accepting.join();
    return waited ? outcome : waited;
  }

  const std::vector<std::unique_ptr<Listener>> listeners_;
  /// Several sockets may get a connection at once, and a cancelled accept may still succeed.
  std::deque<std::unique_ptr<Stream>> accepted_;
  Condition changed_;
};

}  // namespace

std::unique_ptr<Listener> join_listeners(std::vector<std::unique_ptr<Listener>> listeners) {
  ENSURE(!listeners.empty());
  if (listeners.size() == 1) return std::move(listeners.front());
  return std::make_unique<JoinedListener>(std::move(listeners));
}

}  // namespace faultline
