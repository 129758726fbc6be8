// The files of /proc/PID that tell a process about the real machine: its use of memory and
// processor time, and the mounts. Servers send such metrics to each other and print them. Even the
// length of a text matters, because it shifts the next garbage collection.
#pragma once

#include <optional>

#include "sim/process/thread.h"

namespace faultline::sim::process {

/// Serves a read of such a file with a text that is the same in each run. Returns: nothing for any
/// other file.
std::optional<long> read_proc_file(const Tracee& tracee, const Descriptor& file,
                                   std::span<const Region> regions);

}  // namespace faultline::sim::process
