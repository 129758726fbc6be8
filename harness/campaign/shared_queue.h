// SharedQueue: a message queue in an in-memory file. Forked processes append messages, and their
// ancestor reads them.
//
// Unlike a pipe, it never blocks a writer, and never interleaves messages, however large they are.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace faultline::harness {

class SharedQueue {
 public:
  struct Message {
    std::uint64_t tag = 0;
    std::string text;
  };

  SharedQueue();
  ~SharedQueue();
  SharedQueue(const SharedQueue&) = delete;
  SharedQueue& operator=(const SharedQueue&) = delete;

  /// Returns false if the system could not create the file.
  bool usable() const { return usable_; }
  /// Ends the calling process if the message cannot be written.
  void push(const Message& message) const;
  /// Takes the oldest unread message.
  std::optional<Message> pop();

 private:
  bool read_at(std::size_t position, void* into, std::size_t bytes) const;

  const int fd_;
  const bool usable_;
  std::size_t taken_bytes_ = 0;
};

}  // namespace faultline::harness
