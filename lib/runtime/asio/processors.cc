#include "runtime/asio/processors.h"

#include <sched.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <sstream>

#include "base/check.h"

namespace faultline {

const CgroupLimits& own_cgroup_limits() {
  static const CgroupLimits limits = read_cgroup_limits([](const std::string& path) {
    std::ostringstream text;
    text << std::ifstream(path).rdbuf();
    return text.str();
  });
  return limits;
}

std::size_t usable_processors() {
  // The call fails if the mask is smaller than the kernel's, which has up to 8,192 bits.
  std::array<cpu_set_t, 8> mask{};
  const std::int64_t allowed = ::sched_getaffinity(0, sizeof(mask), mask.data()) == 0
                                   ? CPU_COUNT_S(sizeof(mask), mask.data())
                                   : 1;
  return static_cast<std::size_t>(std::min(allowed, own_cgroup_limits().cores.value_or(allowed)));
}

ThreadLimits thread_limits(std::size_t processors) {
  ENSURE(processors > 0);
  // The reactor has its own part of each byte's work, and so cannot keep more threads busy.
  constexpr std::size_t transfers_max = 16;
  constexpr std::size_t file_writes_max = 8;
  // On one processor a thread gains no time. It only keeps a job from holding up the other fibers
  // for longer than maybe_yield() allows.
  return {.jobs = processors,
          .inline_jobs_below = processors == 1 ? Duration(1ms) : Duration(),
          .transfers = processors == 1 ? 0 : std::min(processors, transfers_max),
          .file_writes = std::min(processors, file_writes_max)};
}

}  // namespace faultline
