// A system that knows nothing of Faultline or of fibers: an office that sells numbered tickets, written with callbacks, and a
// customer, written as a C++20 coroutine. Both meet the world through Io, as they would through Asio or libuv.
#pragma once

#include <chrono>
#include <coroutine>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

namespace tickets {

using Number = std::optional<std::uint64_t>;  // none: the operation failed
using Done = std::function<void(Number)>;

/// Each function returns at once, and calls back later.
class Io {
 public:
  virtual void wait(std::chrono::milliseconds time, Done done) = 0;
  /// The number that was stored last; 0 at first.
  virtual void load(Done done) = 0;
  /// Durable when it calls back. Numbers are stored in the order of the calls.
  virtual void store(std::uint64_t number, Done done) = 0;
  virtual void serve(std::function<void(Done reply)> on_request) = 0;
  virtual void ask(Done done) = 0;

 protected:
  ~Io() = default;
};

class Office {
 public:
  /// `hasty` is the planted mistake: the office answers while the number is still on its way to the disk.
  Office(Io& io, bool hasty) : io_(io), hasty_(hasty) {
    io_.load([this](Number stored) {
      last_ = stored.value();
      io_.serve([this](const Done& reply) { sell(reply); });
    });
  }

 private:
  void sell(const Done& reply) {
    io_.store(++last_, hasty_ ? Done([](Number) {}) : reply);
    if (hasty_) reply(last_);
  }

  Io& io_;
  const bool hasty_;
  std::uint64_t last_ = 0;
};

/// Owns a coroutine, which starts at once.
class Task {
 public:
  struct promise_type {
    Task get_return_object() { return Task(std::coroutine_handle<promise_type>::from_promise(*this)); }
    std::suspend_never initial_suspend() { return {}; }
    std::suspend_always final_suspend() noexcept { return {}; }
    void return_void() {}
    void unhandled_exception() { throw; }
  };

  explicit Task(std::coroutine_handle<> coroutine) : coroutine_(coroutine) {}
  Task(Task&& other) noexcept : coroutine_(std::exchange(other.coroutine_, {})) {}
  ~Task() {
    if (coroutine_) coroutine_.destroy();
  }

 private:
  std::coroutine_handle<> coroutine_;
};

/// Suspends a coroutine until the operation that `start` begins calls back.
struct Completion {
  bool await_ready() const { return false; }
  void await_suspend(std::coroutine_handle<> coroutine) {
    start([this, coroutine](Number number) {
      result = number;
      coroutine.resume();
    });
  }
  Number await_resume() const { return result; }

  std::function<void(Done)> start;
  Number result{};
};

inline Task buy_tickets(Io& io, std::vector<std::uint64_t>& bought) {
  Completion answer{[&io](Done done) { io.ask(std::move(done)); }};
  Completion pause{[&io](Done done) { io.wait(std::chrono::milliseconds(50), std::move(done)); }};
  for (;;) {
    const Number ticket = co_await answer;
    if (ticket) bought.push_back(*ticket);
    co_await pause;
  }
}

}  // namespace tickets
