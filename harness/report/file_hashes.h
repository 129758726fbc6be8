// The files that the programs of a run have read, with their hashes. If a report does not replay,
// they tell which binary, library or script differs.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "reports/html/summary.h"

namespace faultline::harness {

/// Leaves out what is no regular file, and what the supervisor replaces or simulates.
reports::ReadFiles hash_files(const std::set<std::string>& paths);

/// Returns the paths whose content differs now, or that are missing. If the recorded working
/// directory does not exist here, the files below it are looked for below the present one.
std::vector<std::string> changed_files(const reports::ReadFiles& recorded);

}  // namespace faultline::harness
