// The files that `faultline cluster` writes beside the nodes' data. It has to stop and start nodes on a full disk too.
#pragma once

#include <string>

#include "base/result.h"

namespace faultline::cli {

/// Replaces the file as a whole. If there is no space for a second file, it overwrites the old one, and puts spaces behind a
/// shorter text. Errors: io_error.
Result<> write_small_file(const std::string& path, const std::string& text);

/// Allocates space behind the end of a node's log, if there is any: the lines that say that the disk is full have to fit.
void keep_room_in_log(const std::string& path);

}  // namespace faultline::cli
