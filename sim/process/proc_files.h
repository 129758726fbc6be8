// The files of /proc in which a process reads how much memory and processor time it has used. Servers send these figures to each
// other and print them, so they must be the same in each run.
#pragma once

#include <optional>

#include "sim/process/thread.h"

namespace faultline::sim::process {

/// Answers a read of /proc/PID/stat or /proc/PID/statm with constant figures. Returns: nothing for any other file.
std::optional<long> read_usage(const Tracee& tracee, const Descriptor& file);

}  // namespace faultline::sim::process
