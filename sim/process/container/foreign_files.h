// An ordinary user can map only one group into a container. An overlay refuses to change a file of
// any other group, or anything below such a directory, with EOVERFLOW. That hits the user's own
// project if it belongs to the group of a team. So those files are copied into the overlay's upper
// directory before it is mounted, where they get the user's own group.
#pragma once

#include <string>
#include <vector>

#include "sim/process/descriptor.h"

namespace faultline::sim::process {

/// Lists the user's files below `directory` that have another group, and the directories above
/// them. The paths are relative, and a directory precedes its files. Each run copies them, so the
/// list ends at 20,000 entries or 64 MiB. It is made once in each process. Requires: the first call
/// for a directory is outside of any container.
const std::vector<std::string>& foreign_files_in(const std::string& directory);

void copy_foreign_files(const std::vector<std::string>& paths, const Descriptor& from,
                        const std::string& to);

}  // namespace faultline::sim::process
