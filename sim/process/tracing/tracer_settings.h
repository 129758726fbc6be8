// TracerSettings: the settings that this process needs while it has any container. The earlier
// settings are restored when the last container is destroyed.
//
// SIGCHLD is blocked, so that this process can wait for it. The process and its programs are pinned
// to one processor, because only one of them runs at a time and switching on one processor is
// several times faster. The limit on open files is raised, because this process holds descriptors
// for the sockets of all its programs.
#pragma once

#include <sched.h>
#include <sys/resource.h>

#include <csignal>
#include <memory>

#include "sim/process/tracing/processor_claim.h"

namespace faultline::sim::process {

class TracerSettings {
 public:
  /// All containers share the settings.
  static std::shared_ptr<TracerSettings> get();

  TracerSettings();
  ~TracerSettings();
  TracerSettings(const TracerSettings&) = delete;
  TracerSettings& operator=(const TracerSettings&) = delete;

  /// Called in a child process, so that the program has the user's own limit on open files.
  void restore_file_limit() const { ::setrlimit(RLIMIT_NOFILE, &files_before_); }

 private:
  sigset_t signals_before_{};
  cpu_set_t processors_before_{};
  ProcessorClaim claim_;
  rlimit files_before_{};
};

}  // namespace faultline::sim::process
