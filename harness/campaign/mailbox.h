// Mailbox: a file in memory to which forked processes append letters, and from which their ancestor reads them.
//
// Unlike a pipe it never makes a writer wait, and letters of several writers do not mix, whatever their size.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace faultline::harness {

class Mailbox {
 public:
  struct Letter {
    std::uint64_t tag = 0;
    std::string text;
  };

  Mailbox();
  ~Mailbox();
  Mailbox(const Mailbox&) = delete;
  Mailbox& operator=(const Mailbox&) = delete;

  /// False if the system had no file to spare.
  bool usable() const { return usable_; }
  /// Ends the calling process if the letter cannot be written.
  void post(const Letter& letter) const;
  /// The oldest letter that was not taken yet.
  std::optional<Letter> take();

 private:
  bool read_at(std::size_t position, void* into, std::size_t bytes) const;

  const int fd_;
  const bool usable_;
  std::size_t taken_bytes_ = 0;
};

}  // namespace faultline::harness
