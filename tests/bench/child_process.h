// A child process of a benchmark: either `faultline` or a client such as kcat.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"
#include "tests/bench/posix.h"

namespace faultline::bench {

/// Returns the broker program to measure. The variable FAULTLINE names the program, and the default
/// is this build's program.
std::string faultline_program();

class ChildProcess {
 public:
  /// Starts `arguments[0]`, which is looked up in PATH. With `quiet`, the child's stderr is
  /// discarded. The child gets SIGTERM if this process dies.
  static Result<ChildProcess> start(const std::vector<std::string>& arguments, bool quiet = false);
  /// Adopts a child that was forked elsewhere and has no output to read.
  static ChildProcess adopt(pid_t pid) { return ChildProcess(pid, OwnedFd()); }
  ChildProcess(ChildProcess&& other) noexcept;
  ChildProcess& operator=(ChildProcess&& other) noexcept;
  /// Kills the child if it is still running.
  ~ChildProcess();

  pid_t pid() const { return pid_; }
  /// Errors: closed, if the child's output ends before a whole line.
  Result<std::string> read_line();
  /// Returns the child's resident memory, both anonymous and file-backed.
  Result<double> resident_megabytes() const;

  /// Asks the child to exit, and waits for the exit.
  Result<> terminate();
  /// Waits for the child to exit. Errors: internal, unless it exits with 0; not_found, if there was
  /// no such program.
  Result<> wait();

 private:
  ChildProcess(pid_t pid, OwnedFd output) : pid_(pid), output_(std::move(output)) {}

  pid_t pid_;
  OwnedFd output_;
};

/// A broker in a directory of its own.
class BrokerProcess {
 public:
  /// Starts a broker and waits for its ready line. `options` are appended to the required options.
  static Result<BrokerProcess> start(const std::vector<std::string>& options = {});

  pid_t pid() const { return child_.pid(); }
  std::uint16_t port() const { return port_; }
  /// Returns the time from the fork to the ready line.
  double start_seconds() const { return start_seconds_; }
  Result<double> resident_megabytes() const { return child_.resident_megabytes(); }
  Result<> stop() { return child_.terminate(); }

 private:
  BrokerProcess(TemporaryDirectory directory, ChildProcess child, std::uint16_t port,
                double start_seconds)
      : directory_(std::move(directory)),
        child_(std::move(child)),
        port_(port),
        start_seconds_(start_seconds) {}

  TemporaryDirectory directory_;
  ChildProcess child_;
  std::uint16_t port_;
  double start_seconds_;
};

}  // namespace faultline::bench
