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

/// Requires: this process has a mount namespace of its own. `hosts`: the text of /etc/hosts. Returns: false, with errno, on
/// failure.
bool make_files_private(const std::string& directory, std::string_view hosts);

/// Makes the directory of the machine's `files`, and an empty file system for its data directory, if it has these.
/// Requires: after make_files_private(). Returns: false, with errno, on failure.
bool add_own_files(const MachineOptions& options);

/// Returns: false, with errno, on failure.
bool write_file(const std::string& path, std::string_view text);

}  // namespace faultline::sim::process
