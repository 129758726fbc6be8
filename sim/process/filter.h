// Which system calls of a supervised program go straight to the kernel.
//
//   native     they do not block, and tell nothing about time or chance: memory, files, ids, signal masks
//   declined   they fail with ENOSYS, and each runtime then takes an older way that the supervisor knows
//   the rest   stop the thread for the supervisor (calls.cc). One that it does not know ends the run with an error
#pragma once

#include <string>

namespace faultline::sim::process {

/// Applies to this process and its descendants from now on. Requires: it is traced with PTRACE_O_TRACESECCOMP.
void install_filter(bool has_disk);

/// Whether the call stops a thread only on a machine with a data directory.
bool is_disk_call(long number);

/// "mount", or the number if it has no known name.
std::string name_of_call(long number);

}  // namespace faultline::sim::process
