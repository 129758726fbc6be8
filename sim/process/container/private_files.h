// The files that a supervised program sees.
//
// The program can read everything that the user can read. Its own directory, the home directory and
// the temporary directories are overlays that keep changes in memory. Everything else is read-only.
// Files that describe the real machine or the real time have fixed contents, because they would
// otherwise differ between runs.
#pragma once

#include <string>
#include <string_view>

#include "sim/process/machine.h"

namespace faultline::sim::process {

/// Sets up the program's view of the files. Also creates the vDSO file, the directory for the
/// machine's `files`, and an empty file system for its data directory.
/// Requires: this process has a mount namespace of its own. `hosts`: the text of /etc/hosts.
/// Errors: unsupported.
Result<> make_files_private(const MachineOptions& options, std::string_view hosts);

// On failure, these two functions return false and set errno.
bool make_read_only(const char* path);  // This also affects all mounts below `path`.
bool write_file(const std::string& path, std::string_view text);

/// Sets the timestamps of a container's file to a fixed time before the start of every run.
void set_fixed_time(const std::string& path);

}  // namespace faultline::sim::process
