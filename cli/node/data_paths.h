// Parses the data directories of --data. The option may be repeated, and each value may be a
// comma-separated list.
#pragma once

#include <string>
#include <vector>

#include "broker/node/further_directories.h"
#include "runtime/asio/real_world.h"

namespace faultline::cli {

/// Makes each path of a comma-separated list absolute, which is how paths are reported to tools.
/// Errors: invalid_argument.
Result<std::string> absolute_paths(const std::string& list);

/// Opens the disks of all `paths` except the first, which is the disk of `world`.
std::vector<FurtherDisk> open_further_disks(RealWorld& world,
                                            const std::vector<std::string>& paths);

}  // namespace faultline::cli
