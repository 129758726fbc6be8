// Descriptor: owns a file descriptor of this process.
#pragma once

#include <sys/stat.h>
#include <unistd.h>

#include <string>
#include <utility>

namespace faultline::sim::process {

class Descriptor {
 public:
  Descriptor() = default;
  explicit Descriptor(int number) : number_(number) {}
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~Descriptor() {
    if (number_ >= 0) ::close(number_);
  }

  int number() const { return number_; }
  explicit operator bool() const { return number_ >= 0; }

  /// Returns the file's status. All members are zero if there is no file.
  struct stat status() const;
  /// Returns the `revents` of a non-blocking poll().
  short poll(short events) const;
  bool is_ready(short events) const { return poll(events) != 0; }
  bool is_blocking() const;
  /// Returns the link in /proc through which this process can reopen the file.
  std::string link() const { return "/proc/self/fd/" + std::to_string(number_); }
  /// The path of the file in the mount namespace in which it was opened; empty if there is no file.
  std::string path() const;
  /// An integer option of a socket; 0 if the file has no such option.
  int socket_option(int level, int name) const;

 private:
  int number_ = -1;
};

struct Pipe {
  /// Both ends are closed by an exec. If no pipe can be made, both are empty.
  static Pipe open();

  Descriptor reading;
  Descriptor writing;
};

/// Returns a descriptor that is readable once the process has ended (pidfd_open(2)).
Descriptor descriptor_of_process(pid_t process);

}  // namespace faultline::sim::process
