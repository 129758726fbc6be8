// The data directories that --data names: it may be repeated, and each value may be a list with commas.
#pragma once

#include <string>
#include <vector>

#include "broker/node/further_directories.h"
#include "runtime/asio/real_world.h"

namespace faultline::cli {

/// The paths of a list with commas, made absolute, as tools are told them. Errors: invalid_argument.
Result<std::string> absolute_paths(const std::string& list);

/// The disks of all `paths` but the first, which is that of `world`.
std::vector<FurtherDisk> open_further_disks(RealWorld& world, const std::vector<std::string>& paths);

}  // namespace faultline::cli
