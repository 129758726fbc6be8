#include "cli/verify/fault_command.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <csignal>

#include "harness/campaign/output_files.h"
#include "harness/campaign/private_files.h"

namespace faultline::cli {

FaultCommand::FaultCommand(const std::string& command, const std::string& topic,
                           const std::string& log, Time now)
    : begin_(now) {
  // If the parent process ignored SIGCHLD, the command's exit status would be discarded.
  std::signal(SIGCHLD, SIG_DFL);
  const Result<> has_log = harness::start_output_log(log);
  if (has_log) harness::make_private(log);  // The command writes it, so nothing masks it.
  const Result<Process> started =
      has_log ? start_process(
                    {"/usr/bin/env", "FAULTLINE_TOPIC=" + topic, "/bin/sh", "-c", command}, log)
              : Result<Process>(has_log.error());
  if (started) {
    process_ = *started;
  } else {
    end_ = now;
    failure_ = "could not be started: " + started.error().detail;
  }
}

bool FaultCommand::poll(Time now) {
  if (end_) return false;
  int status = 0;
  const pid_t ended = ::waitpid(process_.pid, &status, WNOHANG);
  if (ended == 0) return true;
  end_ = now;
  if (ended < 0) {
    failure_ = "ended in an unknown way";
  } else if (WIFSIGNALED(status)) {
    failure_ = fmt::format("was ended by signal {}", WTERMSIG(status));
  } else if (WEXITSTATUS(status) != 0) {
    failure_ = fmt::format("ended with status {}", WEXITSTATUS(status));
  }
  return false;
}

// The process has not been reaped, so its pid cannot have been reused.
void FaultCommand::interrupt() {
  if (end_) return;
  interrupted_ = true;
  ::kill(-process_.pid, SIGINT);
}

}  // namespace faultline::cli
