#include "sim/process/calls/hardware.h"

#include <sys/sysinfo.h>

#include <algorithm>

namespace faultline::sim::process {

long Hardware::put_random(const Thread& thread, std::span<const Region> regions) {
  const std::size_t size = std::min<std::size_t>(total_size(regions), 32 << 20);
  std::vector<std::uint64_t> words((size + 7) / 8);
  for (std::uint64_t& word : words) word = entropy_.next();
  return thread.tracee.scatter(regions, {reinterpret_cast<const char*>(words.data()), size});
}

Outcome Hardware::getrandom(Thread& thread, Address buffer, std::size_t size) {
  const Region region{buffer, size};
  return put_random(thread, {&region, 1});
}

Outcome Hardware::sched_yield(Thread&) {
  scheduler_.yield_turn();
  return 0;
}

Outcome Hardware::sched_getaffinity(Thread& thread, pid_t id, unsigned size, Address mask) {
  constexpr std::uint64_t first_processor = 1;
  if (id < 0) return -ESRCH;
  if (size < sizeof first_processor) return -EINVAL;
  return thread.tracee.put(mask, first_processor) ? long{sizeof first_processor} : -EFAULT;
}

Outcome Hardware::sched_setaffinity(Thread& thread, pid_t id, unsigned size, Address mask) {
  if (id < 0) return -ESRCH;
  const std::optional<std::uint8_t> first = thread.tracee.get<std::uint8_t>(mask);
  if (!first) return -EFAULT;
  return size > 0 && (*first & 1) != 0 ? 0 : -EINVAL;
}

Outcome Hardware::getcpu(Thread& thread, Address processor, Address node) {
  return std::min(thread.tracee.put_output(processor, 0u), thread.tracee.put_output(node, 0u));
}

Outcome Hardware::sysinfo(Thread& thread, Address result) {
  struct sysinfo machine{};
  machine.uptime = scheduler_.monotonic() / 1s;
  machine.totalram = 4ul << 30;
  machine.freeram = 2ul << 30;
  machine.procs = 1;
  machine.mem_unit = 1;
  return thread.tracee.put_output(result, machine);
}

}  // namespace faultline::sim::process
