// FaultCommand: the process of `verify --fault-command`. It has a session of its own and no terminal, so that Ctrl-C reaches
// `verify` alone, and so that a broker which the command has started outlives both.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "base/time.h"
#include "cli/cluster/process.h"

namespace faultline::cli {

class FaultCommand {
 public:
  /// Gives `command` to the shell. What it prints goes to the file `log`. If it cannot be started, it has ended with a failure.
  FaultCommand(const std::string& command, const std::string& topic, const std::string& log, Time now);

  /// Looks whether it has ended, and notes `now` as the time of that. Returns: whether it still runs.
  bool poll(Time now);
  /// Sends SIGINT to its process group, as a terminal would.
  void interrupt();

  Time begin() const { return begin_; }
  std::optional<Time> end() const { return end_; }
  bool was_interrupted() const { return interrupted_; }
  /// "ended with status 7"; empty while it runs, and after a good end.
  const std::string& failure() const { return failure_; }

 private:
  Process process_;
  Time begin_;
  std::optional<Time> end_;
  bool interrupted_ = false;
  std::string failure_;
};

}  // namespace faultline::cli
