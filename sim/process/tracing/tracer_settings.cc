#include "sim/process/tracing/tracer_settings.h"

namespace faultline::sim::process {

std::shared_ptr<TracerSettings> TracerSettings::get() {
  static std::weak_ptr<TracerSettings> in_force;
  std::shared_ptr<TracerSettings> settings = in_force.lock();
  if (!settings) in_force = settings = std::make_shared<TracerSettings>();
  return settings;
}

TracerSettings::TracerSettings() {
  sigset_t child;
  ::sigemptyset(&child);
  ::sigaddset(&child, SIGCHLD);
  ::sigprocmask(SIG_BLOCK, &child, &signals_before_);

  ::sched_getaffinity(0, sizeof processors_before_, &processors_before_);
  claim_ = claim_processor(processors_before_, static_cast<std::size_t>(::sched_getcpu()));
  cpu_set_t one{};
  CPU_SET(claim_.processor, &one);
  ::sched_setaffinity(0, sizeof one, &one);

  ::getrlimit(RLIMIT_NOFILE, &files_before_);
  const rlimit raised{files_before_.rlim_max, files_before_.rlim_max};
  ::setrlimit(RLIMIT_NOFILE, &raised);
}

TracerSettings::~TracerSettings() {
  restore_file_limit();
  ::sched_setaffinity(0, sizeof processors_before_, &processors_before_);
  ::sigprocmask(SIG_SETMASK, &signals_before_, nullptr);
}

}  // namespace faultline::sim::process
