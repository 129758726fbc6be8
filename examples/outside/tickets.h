// A system that depends on neither Faultline nor fibers. An office, written with callbacks, sells
// numbered tickets to a customer, written as a C++20 coroutine. Both do all I/O through Io, as they
// would through Asio or libuv.
#pragma once

#include <chrono>
#include <coroutine>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

namespace tickets {

using Number = std::optional<std::uint64_t>;  // An empty Number means that the operation failed.
using Done = std::function<void(Number)>;

/// Each function returns at once, and calls back later.
class Io {
 public:
  virtual void wait(std::chrono::milliseconds time, Done done) = 0;
  /// Loads the number that was stored last, which is initially 0.
  virtual void load(Done done) = 0;
  /// Calls back when the number is durable. Numbers are stored in the order of the calls.
  virtual void store(std::uint64_t number, Done done) = 0;
  virtual void serve(std::function<void(Done reply)> on_request) = 0;
  virtual void ask(Done done) = 0;

 protected:
  ~Io() = default;
};

class Office {
 public:
  /// `hasty` enables the planted bug: the office responds before the number has reached the disk.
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
    Task get_return_object() {
      return Task(std::coroutine_handle<promise_type>::from_promise(*this));
    }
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

/// Calls `start` to begin an operation, and suspends the coroutine until the operation calls back.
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
  Completion result{[&io](Done done) { io.ask(std::move(done)); }};
  Completion pause{[&io](Done done) { io.wait(std::chrono::milliseconds(50), std::move(done)); }};
  for (;;) {
    const Number ticket = co_await result;
    if (ticket) bought.push_back(*ticket);
    co_await pause;
  }
}

}  // namespace tickets
