// Writes the files that `faultline cluster` keeps beside the nodes' data. The command must be able
// to stop and start nodes even on a full disk. Only their owner can read them, because a
// setting may be a password.
#pragma once

#include <string>

#include "base/result.h"

namespace faultline::cli {

/// Replaces the file as a whole. If there is no space for a second file, it overwrites the old one,
/// and pads a shorter text with spaces. Errors: io_error.
Result<> write_small_file(const std::string& path, const std::string& text);

/// Takes the rights of other users to the cluster's files away. The same goes for the directory
/// itself, unless it has other files too.
void make_cluster_private(const std::string& directory);

/// Reserves space past the end of a node's log, if possible, so that the lines that report a full
/// disk still fit.
void keep_room_in_log(const std::string& path);

}  // namespace faultline::cli
