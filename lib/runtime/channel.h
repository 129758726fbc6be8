// Channel<T> is a bounded queue between fibers of one node. Senders wait while it is full, and
// receivers wait while it is empty. After close(), receive() returns the remaining values and then
// `closed`.
#pragma once

#include <cstddef>
#include <deque>
#include <utility>

#include "base/result.h"
#include "base/time.h"
#include "runtime/sync.h"

namespace faultline {

template <class T>
class Channel {
 public:
  explicit Channel(std::size_t capacity) : capacity_(capacity) { ENSURE(capacity > 0); }

  /// Errors: closed, timed_out, cancelled. After an error, nothing was sent.
  Result<> send(T value, Time deadline = no_deadline) {
    TRY(not_full_.wait_until([&] { return closed_ || items_.size() < capacity_; }, deadline));
    if (closed_) return Error(Errc::closed);
    push(std::move(value));
    return {};
  }

  /// Errors: closed (only once the channel is empty), timed_out, cancelled.
  Result<T> receive(Time deadline = no_deadline) {
    TRY(not_empty_.wait_until([&] { return closed_ || !items_.empty(); }, deadline));
    if (items_.empty()) return Error(Errc::closed);
    T value = std::move(items_.front());
    items_.pop_front();
    not_full_.notify_one();
    return value;
  }

  void close() {
    closed_ = true;
    not_full_.notify_all();
    not_empty_.notify_all();
  }

  std::size_t size() const { return items_.size(); }
  bool closed() const { return closed_; }

 private:
  void push(T value) {
    items_.push_back(std::move(value));
    not_empty_.notify_one();
  }

  const std::size_t capacity_;
  std::deque<T> items_;
  bool closed_ = false;
  Condition not_full_;
  Condition not_empty_;
};

}  // namespace faultline
