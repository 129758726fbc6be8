// Replaces the files in /proc/PID that reveal real memory use, processor time or mounts. Servers
// print such metrics and send them to each other, which would make runs differ. Even the length of
// the text matters, because it shifts the next garbage collection.
#pragma once

#include <optional>

#include "sim/process/thread.h"

namespace faultline::sim::process {

/// Serves a read of such a file with a text that is the same in each run. Returns: nothing for any
/// other file.
std::optional<long> read_proc_file(const Tracee& tracee, const Descriptor& file,
                                   std::span<const Region> regions);

}  // namespace faultline::sim::process
