// `FaultCommand` is the child process of `verify --fault-command`. It runs in its own session,
// without a terminal, so Ctrl-C reaches only `verify`. If the command starts a broker, that broker
// outlives both the command and `verify`.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "base/time.h"
#include "cli/cluster/process.h"

namespace faultline::cli {

class FaultCommand {
 public:
  /// Runs `command` in the shell and sends its output to the file `log`. A command that cannot be
  /// started counts as ended with a failure.
  FaultCommand(const std::string& command, const std::string& topic, const std::string& log,
               Time now);

  /// Checks whether the command has ended, and if so records `now` as its end time. Returns:
  /// whether it is still running.
  bool poll(Time now);
  /// Sends SIGINT to the command's process group, as a terminal would.
  void interrupt();

  Time begin() const { return begin_; }
  std::optional<Time> end() const { return end_; }
  bool was_interrupted() const { return interrupted_; }
  /// Returns a text such as "ended with status 7". The text is empty while the command runs and
  /// after it succeeds.
  const std::string& failure() const { return failure_; }

 private:
  Process process_;
  Time begin_;
  std::optional<Time> end_;
  bool interrupted_ = false;
  std::string failure_;
};

}  // namespace faultline::cli
