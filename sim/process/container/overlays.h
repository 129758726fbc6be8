// Lets a program write to directories of the real machine, while keeping its changes in memory.
//
// In a container the kernel refuses an overlay of a directory that has a mount below it. Such a
// directory is rebuilt in memory instead: its files are copied, and each of its subdirectories is
// treated in the same way.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "sim/process/machine.h"

namespace faultline::sim::process {

/// Covers /tmp, /var/tmp, and the command's directory, HOME and TMPDIR. `foreign` has the files of
/// other groups in its directory (foreign_files.h). `store` is an empty file system for the
/// changes. Errors: unsupported, if that directory or /tmp stays read-only.
Result<> make_directories_writable(const Command& command, const std::vector<std::string>& foreign,
                                   const std::string& store);

/// Mounts a file system in memory. Returns: false, with errno, on failure.
bool mount_empty(const std::string& path);

}  // namespace faultline::sim::process
