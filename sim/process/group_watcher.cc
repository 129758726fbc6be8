#include "sim/process/group_watcher.h"

#include <sys/wait.h>

#include <cerrno>
#include <csignal>

namespace faultline::sim::process {

GroupWatcher::GroupWatcher(const std::function<void()>& execute) {
  char byte = 0;
  Pipe start = Pipe::open();
  if (!start.reading) return;

  const Result<pid_t> leader = start_child([&] {
    // The pipe ends without a byte if the parent dies before there is a watcher.
    start.writing = {};
    if (TEMP_FAILURE_RETRY(::read(start.reading.number(), &byte, 1)) == 1) execute();
    return ECHILD;
  });
  if (!leader) return;
  leader_ = *leader;

  Result<Watcher> watcher = Watcher::start([this] { signal_all(SIGKILL); });
  if (!watcher) return;
  watcher_ = std::move(*watcher);
  TEMP_FAILURE_RETRY(::write(start.writing.number(), &byte, 1));
}

GroupWatcher::~GroupWatcher() {
  signal_all(SIGKILL);
  watcher_.lifeline = {};
  if (has_started()) TEMP_FAILURE_RETRY(::waitpid(watcher_.id, nullptr, 0));
}

void GroupWatcher::signal_all(int signal) const {
  // If the leader has not created its group yet, signal only the leader.
  if (leader_ > 0 && ::kill(-leader_, signal) != 0) ::kill(leader_, signal);
}

}  // namespace faultline::sim::process
