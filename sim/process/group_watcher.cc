#include "sim/process/group_watcher.h"

#include <sys/wait.h>

#include <cerrno>
#include <csignal>

namespace faultline::sim::process {

GroupWatcher::GroupWatcher(pid_t leader) : leader_(leader) {
  Pipe pipe = Pipe::open();
  if (leader_ < 0 || !pipe.reading) return;
  lifeline_ = std::move(pipe.writing);
  watcher_ = ::fork();
  if (watcher_ != 0) return;

  // The rest runs in the watcher process.
  ::setsid();
  ::dup2(pipe.reading.number(), STDIN_FILENO);
  ::close_range(1, ~0u, 0);
  char byte = 0;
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
