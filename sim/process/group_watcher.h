// A process that kills a process group as soon as this object is gone, or this process has died.
//
// A command in a session of its own gets no signal from the terminal. Without a watcher, its
// children would outlive Ctrl-C.
#pragma once

#include <sys/types.h>

#include "sim/process/descriptor.h"

namespace faultline::sim::process {

class GroupWatcher {
 public:
  /// Requires: `leader` is a child that is not reaped while this object exists, or is -1.
  explicit GroupWatcher(pid_t leader);
  /// Kills the group, and does not reap its leader.
  ~GroupWatcher();
  GroupWatcher(const GroupWatcher&) = delete;
  GroupWatcher& operator=(const GroupWatcher&) = delete;

  bool has_started() const { return watcher_ > 0; }
  void signal_all(int signal) const;

 private:
  const pid_t leader_;
  pid_t watcher_ = -1;
  Descriptor lifeline_;  // The watcher waits for the end of this pipe.
};

}  // namespace faultline::sim::process
