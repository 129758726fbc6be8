#include "sim/process/tracing/processor_claim.h"

#include <fcntl.h>
#include <sys/file.h>

#include <utility>

namespace faultline::sim::process {

ProcessorClaim claim_processor(const cpu_set_t& allowed, std::size_t current,
                               const std::string& folders) {
  for (std::size_t step = 0; step < CPU_SETSIZE; ++step) {
    const std::size_t processor = (current + step) % CPU_SETSIZE;
    if (!CPU_ISSET(processor, &allowed)) continue;
    const std::string folder = folders + "/cpu" + std::to_string(processor);
    Descriptor lock(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (lock && ::flock(lock.number(), LOCK_EX | LOCK_NB) == 0) return {processor, std::move(lock)};
  }
  return {current, Descriptor()};
}

}  // namespace faultline::sim::process
