// POSIX helpers for benchmarks: self-closing descriptors, complete reads and writes, and CPU
// clocks.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <utility>

#include "base/bytes.h"
#include "base/result.h"

namespace faultline::bench {

/// Returns the error of the system call that just failed.
Error system_error(const std::string& what);

class OwnedFd {
 public:
  OwnedFd() = default;
  explicit OwnedFd(int number) : number_(number) {}
  OwnedFd(OwnedFd&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  OwnedFd& operator=(OwnedFd&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~OwnedFd();

  int number() const { return number_; }

 private:
  int number_ = -1;
};

/// Errors: closed at the end of the stream; io_error.
Result<> receive_all(int socket, MutableBytes bytes);
Result<> send_all(int socket, Bytes bytes);

/// Opens a blocking connection to a port of this machine.
Result<OwnedFd> connect_to(std::uint16_t port);
/// Listens on a port that the system chooses. Returns: the socket and the port.
Result<std::pair<OwnedFd, std::uint16_t>> listen_anywhere();

/// Returns the CPU seconds that a process and its threads have used. A `pid` of 0 means this
/// process.
Result<double> processor_seconds(pid_t pid);
/// Returns the time of a monotonic clock in seconds.
double now_seconds();

/// Pins this process and its future children to the last core that the process may use.
Result<> pin_to_one_core();

/// A directory that is removed with its contents on destruction.
class TemporaryDirectory {
 public:
  /// Creates the directory in `parent`, or by default in the system's temporary directory.
  static Result<TemporaryDirectory> make(const std::string& parent = {});
  TemporaryDirectory(TemporaryDirectory&& other) noexcept : path_(std::exchange(other.path_, {})) {}
  TemporaryDirectory& operator=(TemporaryDirectory&&) = delete;
  ~TemporaryDirectory();

  const std::string& path() const { return path_; }

 private:
  explicit TemporaryDirectory(std::string path) : path_(std::move(path)) {}

  std::string path_;
};

}  // namespace faultline::bench
