#include "sim/process/group_watcher.h"

#include <sys/wait.h>

#include <cerrno>
#include <csignal>

namespace faultline::sim::process {

GroupWatcher::GroupWatcher(const std::function<void()>& execute) {
  char byte = 0;
  Pipe start = Pipe::open();
  if (start.reading) leader_ = ::fork();
  if (leader_ == 0) {
    // The pipe ends without a byte if the parent dies before there is a watcher.
    start.writing = {};
    if (TEMP_FAILURE_RETRY(::read(start.reading.number(), &byte, 1)) == 1) execute();
    ::_exit(ECHILD);
  }

  Pipe pipe = Pipe::open();
  if (leader_ < 0 || !pipe.reading) return;
  lifeline_ = std::move(pipe.writing);
  watcher_ = ::fork();
  if (watcher_ != 0) return;

  // The rest runs in the watcher process.
  ::setsid();
  TEMP_FAILURE_RETRY(::write(start.writing.number(), &byte, 1));
  ::dup2(pipe.reading.number(), STDIN_FILENO);
  ::close_range(1, ~0u, 0);
  TEMP_FAILURE_RETRY(::read(STDIN_FILENO, &byte, 1));
  signal_all(SIGKILL);
  ::_exit(0);
}

GroupWatcher::~GroupWatcher() {
  signal_all(SIGKILL);
  lifeline_ = {};
  if (watcher_ > 0) TEMP_FAILURE_RETRY(::waitpid(watcher_, nullptr, 0));
}

void GroupWatcher::signal_all(int signal) const {
  // If the leader has not created its group yet, signal only the leader.
  if (leader_ > 0 && ::kill(-leader_, signal) != 0) ::kill(leader_, signal);
}

}  // namespace faultline::sim::process
