// A process that kills a process group as soon as this object is gone, or this process has died.
//
// A command in a session of its own gets no signal from the terminal. Without a watcher, its
// children would outlive Ctrl-C.
#pragma once

#include <sys/types.h>

#include <functional>

#include "sim/process/child.h"

namespace faultline::sim::process {

class GroupWatcher {
 public:
  /// Forks the leader, which calls `execute` only once it is watched. The caller reaps the leader
  /// after this object is gone.
  explicit GroupWatcher(const std::function<void()>& execute);
  /// Kills the group, and does not reap its leader.
  ~GroupWatcher();
  GroupWatcher(const GroupWatcher&) = delete;
  GroupWatcher& operator=(const GroupWatcher&) = delete;

  bool has_started() const { return watcher_.id > 0; }
  /// Returns -1 if it could not be forked.
  pid_t leader() const { return leader_; }
  void signal_all(int signal) const;

 private:
  pid_t leader_ = -1;
  Watcher watcher_;
};

}  // namespace faultline::sim::process
