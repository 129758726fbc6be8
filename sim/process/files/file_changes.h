// Reads from a system call how it is going to change a file, for a FileWatcher.
#pragma once

#include "sim/process/file_watcher.h"
#include "sim/process/files/paths.h"

namespace faultline::sim::process {

/// Returns nothing unless the thread's call changes or syncs a file that has a name.
std::optional<FileChange> file_change_of(const Thread& thread, const Container& container);

}  // namespace faultline::sim::process
