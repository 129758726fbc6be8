// The limits of this process, and the number of threads that the real backend derives from them.
#pragma once

#include <cstddef>

#include "base/time.h"
#include "runtime/asio/cgroup.h"

namespace faultline {

/// Reads the files once.
const CgroupLimits& own_cgroup_limits();

/// Returns how many processors the affinity mask and the cgroups' quota allow, and at least one.
std::size_t usable_processors();

/// The most threads of each kind, which start on demand.
struct ThreadLimits {
  std::size_t jobs;
  Duration inline_jobs_below;
  std::size_t transfers;    // With 0, the reactor's thread makes all calls on sockets.
  std::size_t file_writes;  // For each disk.
};

ThreadLimits thread_limits(std::size_t processors);

}  // namespace faultline
