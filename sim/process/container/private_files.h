// The files that a supervised program sees.
//
// It can read all that the user can. Its own directory, the home directory and the temporary ones are overlays whose changes go
// to memory, and everything else is read-only. Files that describe the real machine or the real time have fixed contents, because
// they are inputs that would differ between two runs.
#pragma once

#include <string>
#include <string_view>

#include "sim/process/machine.h"

namespace faultline::sim::process {

/// Sets up the program's view of the files. Also creates the vDSO file, the directory for the
/// machine's `files`, and an empty file system for its data directory.
/// Requires: this process has a mount namespace of its own. `hosts`: the text of /etc/hosts. Errors: unsupported.
Result<> make_files_private(const MachineOptions& options, std::string_view hosts);

// These two return false, with errno, on failure.
bool make_read_only(const char* path);  // with all mounts below it
bool write_file(const std::string& path, std::string_view text);

/// Sets the timestamps of a container's file to a fixed time before the start of every run.
void set_fixed_time(const std::string& path);

}  // namespace faultline::sim::process
