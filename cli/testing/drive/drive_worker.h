// The process in which `faultline drive` makes the runs of one scenario. A server that crashes or
// hangs ends only this process, so the command can still report the steps that led there.
#pragma once

#include <sys/types.h>

#include <memory>
#include <nlohmann/json.hpp>
#include <string>

#include "base/result.h"
#include "cli/testing/drive/line_channel.h"
#include "harness/scenario/scenario.h"

namespace faultline::cli {

/// A Result cannot hold JSON itself, which converts to any type.
struct JsonReply {
  nlohmann::ordered_json json = nlohmann::ordered_json::object();
};

/// The requests, and what the worker answers:
///
///   {"seed": 1}           {"started": ...}, or as for "finish" if the system does not become ready
///   {"step": ...}         the response of the protocol
///   {"assertion": text}   {"step": the step that records it}
///   {"finish": {"out": folder, "name": name}}   {"answer": an encoded SeedAnswer}
///   {"discard": {}}       {}
class DriveWorker {
 public:
  struct Options {
    std::string program;
    Duration hang_after{};
    int alarm = -1;      // See LineChannel.
    int responses = -1;  // The command's output, which the worker closes.
  };

  /// Forks. Errors: resource_exhausted.
  static Result<std::unique_ptr<DriveWorker>> start(const harness::Scenario& scenario,
                                                    const Options& options);
  /// Kills the process, and with it all that it has started.
  ~DriveWorker();
  DriveWorker(const DriveWorker&) = delete;
  DriveWorker& operator=(const DriveWorker&) = delete;

  /// Errors: cancelled by the alarm; internal if the process has died, with the cause.
  Result<JsonReply> ask(const nlohmann::ordered_json& request);
  bool is_alive() const { return pid_ > 0; }
  /// Returns the signal that has killed the process, or 0.
  int signal() const { return signal_; }

 private:
  DriveWorker(pid_t pid, int socket, int words, const Options& options);
  int wait_for_end();
  void pass_on_words() const;

  const int socket_;
  const int words_;  // The file that captures the worker's stderr.
  const Duration hang_after_;
  LineChannel channel_;
  pid_t pid_;
  int signal_ = 0;
};

}  // namespace faultline::cli
