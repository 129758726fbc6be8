// Each container has other device numbers for its overlays, and a file that is written anew has
// another inode. A program may remember a file by both, as the JVM does for its jars and SQLite for
// its database. So a copy is shown the original's numbers.
#pragma once

#include "sim/process/copies/remote.h"

namespace faultline::sim::process {

/// Makes stat(2) and its relatives stop the threads of the process. Errors: as Remote::call().
Result<> intercept_status_calls(const Remote& process);

/// Carries out the thread's call, if it is one of those, and returns whether it is. The supervisor
/// must not count such a stop, because the original would not have made it.
bool serve_status_call(Tracee& tracee, const FileIds& ids);

}  // namespace faultline::sim::process
